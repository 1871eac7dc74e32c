import { reopenElectronConsole } from './cli/electronConsole';
import { useLocaleLanguage } from './cli/language';

reopenElectronConsole();

// `runCli` deals with failed writes to stdout, which would otherwise be uncaught exceptions.
process.stdout.on('error', () => undefined);
// With `2>&1 | head`, stderr gets closed too. Drop the messages and keep working.
process.stderr.on('error', () => undefined);

// Node.js would exit with 0 if a command were left waiting for something that can't happen.
process.exitCode = 1;

// Some strings are translated at module load, so set the language before importing anything else.
useLocaleLanguage();
void import('./cli/main').then(async ({ runCli }) =>
  process.exit(await runCli(process.argv.slice(2))),
);
