import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { createConnection } from '../../../src/cli/setup/mcp/connections';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startProxy, type Proxy } from '../../tools/zookeeper/proxy.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { startTestSandbox } from '../sandbox/sandboxSupport';
import { Terminal } from '../terminal';
import { program, zkwInProcess, zkwUndo } from '../zkwProcess';

let prod: ZkServer;
let staging: ZkServer;
let tunnel: Proxy;

const zkw = (line: string) =>
  line.startsWith('undo ') ? zkwUndo(line.split(' ').slice(1)) : zkwInProcess(line.split(' '));
const run = async (line: string): Promise<string> => {
  const { code, stdout, stderr } = await zkw(line);
  expect(code, stderr).toBe(0);
  return stdout;
};

const failure = (code: number, text: string) => ({
  code,
  stderr: expect.stringContaining(text) as string,
});
const save = (flags: object, others: object = {}, port = tunnel): void =>
  saveConnections(
    [
      { id: 'prod', connectString: `${prod.connectString}/app`, ...flags },
      { id: 'local', connectString: port.connectString, readOnly: false },
    ],
    others,
  );

beforeAll(async () => {
  [prod, staging] = await Promise.all([startStandalone(), emptyServer()]);
  await run(`create ${staging.connectString} /app --no-undo --confirm ${staging.connectString}`);
  await run(`create -p ${prod.connectString} /app/a --no-undo --confirm ${prod.connectString}`);
});
beforeEach(async () => {
  tunnel = await startProxy(prod);
  return () => tunnel.stop();
});
afterAll(() => prod.stop());

it('protects production behind a forwarded port, and nothing else on that port', async () => {
  save({ production: true });
  await run('ls prod /');
  const readOnly = failure(1, 'belongs to the read-only connection prod');
  expect(await zkw('rm local /app/a')).toMatchObject(readOnly);
  const { connectString } = tunnel;
  expect(await zkw(`rm ${connectString}/app /a --confirm ${connectString}`)).toMatchObject(
    readOnly,
  );
  expect(await zkw('load local --for 1s --confirm prod')).toMatchObject(readOnly);
  save({ production: true, readOnly: false });
  expect(await zkw('rm local /app/a')).toMatchObject(failure(2, '--confirm prod'));
  expect(await zkw('load local --for 1s --confirm prod')).toMatchObject(
    failure(2, '--allow-production'),
  );
  expect(await run('ls prod /')).toBe('a\n');
  tunnel.forwardTo(staging);
  await run('create local /mine');
});

it('gives an assistant no more than the level of production', async () => {
  const findLevel = async () => {
    const values = { rate: 'auto', allow: 'values', 'allow-production': false } as const;
    const connection = await createConnection('local', values);
    const { signal } = new AbortController();
    return connection.use(({ level }) => Promise.resolve(level), { signal });
  };

  save({ production: true }, { assistant: { local: 'protected' } });
  await run('ls prod /');
  await expect(findLevel()).rejects.toThrow('local is hidden from assistants');
  save({ production: true }, { assistant: { local: 'protected', prod: 'values' } });
  expect(await findLevel()).toBe('values');
  tunnel.forwardTo(staging);
  expect(await findLevel()).toBe('protected');
});

it('undoes only on the same ensemble, even after a restart and through a new port', async () => {
  save({ readOnly: false });
  await run('create local /app/db prod-url');
  await run('rm local /app/db');
  tunnel.forwardTo(staging);
  expect(await zkw('undo local --force')).toMatchObject(failure(1, 'another ensemble'));
  await prod.restart();
  const other = await startProxy(prod);
  onTestFinished(() => other.stop());
  save({ readOnly: false }, {}, other);
  await run('undo local');
  expect(await run('get prod /db')).toBe('prod-url');
  tunnel.forwardTo(prod);
  save({ readOnly: false });
  await run('undo local');
  expect(await run('ls prod /')).toBe('a\n');
});

it('asks once in a terminal if the port of a production tunnel leads elsewhere', async () => {
  save({ production: true, connectString: tunnel.connectString });
  await run('ls prod /');
  tunnel.forwardTo(staging);
  expect(await zkw('create local /one')).toMatchObject(failure(2, '--confirm local'));
  const terminal = new Terminal(`'${process.execPath}' '${program}' create local /one`);
  await terminal.type('', /Is it a different ensemble\?/);
  await terminal.type('y\r', /\/one/);
  expect(await terminal.exitCode).toBe(0);
  await run('create local /two');
  tunnel.forwardTo(prod);
  expect(await zkw('create local /three')).toMatchObject(failure(2, '--confirm prod'));
});

it('still protects production after one read while another server had its port', async () => {
  const port = await startProxy(prod);
  onTestFinished(() => port.stop());
  save({ production: true, connectString: port.connectString });
  await run('ls prod /');
  port.forwardTo(staging);
  await run('ls prod /');
  expect(await zkw('set local /app/a new')).toMatchObject(failure(1, 'read-only connection prod'));
  const create = `create ${staging.connectString} /dev- -s`;
  expect(await zkw(create)).toMatchObject(failure(2, 'may lead to the ensemble of prod'));
  await run(`${create} --confirm ${staging.connectString}`);
  await run(create);
});

it('undoes the deletion of the only top-level znode, and the change before it', async () => {
  const sandbox = await startTestSandbox();
  onTestFinished(() => sandbox.stop());
  saveConnections([{ id: 'dev', connectString: sandbox.connectString, readOnly: false }]);
  await run('create -p dev /app/color blue');
  await run('set dev /app/color red');
  await run('rm -r dev /app');
  await run('undo dev');
  await run('undo dev');
  expect(await run('get dev /app/color')).toBe('blue');
});

it('undoes the deletion of the oldest top-level znodes, among more than an identity lists', async () => {
  const server = await startStandalone();
  onTestFinished(() => server.stop());
  saveConnections([{ id: 'dev', connectString: server.connectString, readOnly: false }]);
  const paths = Array.from({ length: 9 }, (_, index) => `/app${index}`);
  for (const path of paths) await run(`create dev ${path} kept`);
  await run(`rm -r dev ${paths.slice(0, 8).join(' ')}`);
  await run('undo dev');
  expect(await run('get dev /app0')).toBe('kept');
});
