import { fstatSync, openSync } from 'node:fs';
import { isatty, ReadStream, WriteStream } from 'node:tty';

/**
 * Connects the standard streams to the console, if VS Code's Electron has failed to. On Windows it is a
 * GUI program, which gets no standard input from a console. Older releases also open the console only for
 * writing, so that Node.js doesn't recognize it (electron/electron#49427). Pipes and files are kept.
 * Call this before anything uses those streams.
 */
export function reopenElectronConsole(): void {
  if (process.platform !== 'win32' || process.versions['electron'] === undefined) return;

  try {
    if (isUnrecognizedDevice(0)) {
      const fd = openSync('\\\\.\\CONIN$', 'r+');
      let input: ReadStream | undefined;
      Object.defineProperty(process, 'stdin', { get: () => (input ??= new ReadStream(fd)) });
    }

    // Electron attaches to the console only if neither is redirected. One alone would be NUL.
    if (isUnrecognizedDevice(1) && isUnrecognizedDevice(2)) {
      for (const name of ['stdout', 'stderr']) {
        const value = new WriteStream(openSync('\\\\.\\CONOUT$', 'r+'));
        Object.defineProperty(process, name, { value });
      }
    }
  } catch {
    // The process has no console, as when an MCP client starts it.
  }
}

/** Node.js opens NUL in place of a standard stream that is missing. */
const isUnrecognizedDevice = (fd: number): boolean =>
  !isatty(fd) && fstatSync(fd).isCharacterDevice();
