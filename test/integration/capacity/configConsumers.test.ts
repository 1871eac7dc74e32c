import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { poolConfig } from '../../../src/domain/capacity/config/targets/pool';
import { systemd } from '../../../src/domain/capacity/config/targets/systemd';
import { evaluatePlanInput } from '../../../src/domain/capacity/report/plan';
import { isProblems } from '../../../src/domain/common/problem';
import {
  checkHaproxy,
  checkNginx,
  checkRules,
  checkTwemproxy,
  checkUnit,
} from '../../tools/oracles/configPrograms.mjs';
import {
  findFile,
  generateFiles,
  evaluateSample,
} from '../../unit/domain/capacity/config/configSupport';
import { sample, SAMPLES } from '../../unit/domain/capacity/plan/planSupport';

/** Plan text that would break out of a string, comment, template or line unless escaped. */
const HOSTILE = '"; rm -rf / #\n{{ $value }} ${HOME} %n \'\\ <!-- --> <<< \u2028x: y';

describe('generated files with the real programs that read them', () => {
  it.each(SAMPLES)('promtool accepts the alert rules for the %s plan', async (name) => {
    const { text } = findFile(
      generateFiles(evaluateSample(name, {}, HOSTILE)),
      'prometheus-rules.yml',
    );
    expect(await checkRules(text)).toMatch(/SUCCESS: 19 rules found/);
  });

  it('promtool rejects an invalid rule', async () => {
    await expect(
      checkRules('groups:\n  - name: a\n    rules:\n      - alert: b\n        expr: "sum("\n'),
    ).rejects.toThrow(/could not parse/);
  });

  /** Generates the cache sample's pool config for another proxy preset. */
  function poolOf(preset: string): string {
    const { input } = sample('cache');
    const serverAddresses = ['10.0.0.1:80', '10.0.0.2:80'];
    const pool = { ...input.pool, preset, presetOptions: {}, serverAddresses };
    const evaluated = evaluatePlanInput({ ...input, title: HOSTILE, pool });
    if (isProblems(evaluated)) throw new Error(evaluated[0]?.message);

    const file = generateFiles(evaluated).find(({ path }) => path.startsWith('pool/'));
    if (file === undefined) throw new Error(`no pool for ${preset}`);
    return file.text;
  }

  it('proxies accept a plan’s pool config', async () => {
    await checkHaproxy(poolOf('haproxy-consistent'));
    // nginx would try to resolve the placeholder host names.
    await checkNginx(poolOf('nginx-consistent').replace(/zookeeper-\d+:/g, '10.0.0.3:'));
    await checkTwemproxy(poolOf('twemproxy-ketama'));
  });

  it.each([
    ['twemproxy-ketama', { hash: 'md5', hash_tag: '{}' }, checkTwemproxy],
    ['twemproxy-modula', { hash_tag: '$$' }, checkTwemproxy],
    ['haproxy-consistent', { hash: 'wt6' }, checkHaproxy],
    ['haproxy-map', { balance: 'uri', avalanche: true }, checkHaproxy],
    ['nginx-consistent', {}, checkNginx],
    ['nginx-hash', { key: '${host} $uri' }, checkNginx],
    ['nginx-ip-hash', {}, checkNginx],
  ])('the proxy accepts a pool config for %s', async (preset, options, check) => {
    const servers = [
      { address: '10.0.0.1:11211', weight: 3, zone: 'east' },
      { address: '10.0.0.2:11211', name: 'two' },
      { address: '127.0.0.1:11211', down: true },
      { address: '[::1]:11211' },
      { address: '[::1]:80', weight: 0 },
    ];
    const config = poolConfig({ servers, preset, options });
    if (isProblems(config)) throw new Error(config[0]?.message);
    await check(config.text);
    // Make sure that the check can actually fail.
    await expect(check(config.text.replace('hash', 'hush'))).rejects.toThrow();
  });

  it('systemd accepts the unit', async () => {
    const home = await mkdtemp(join(tmpdir(), 'zkw-home-'));
    try {
      await mkdir(join(home, 'bin'));
      await writeFile(join(home, 'bin/zkServer.sh'), '#!/bin/sh\n');
      await chmod(join(home, 'bin/zkServer.sh'), 0o755);
      const { path, text: unit } = systemd(evaluateSample('queue', {}, HOSTILE), {
        planFile: 'a.zkplan.json',
        name: 'orders',
        existing: new Map(),
      });
      const text = unit.replace('=/opt/zookeeper/', `=${home}/`);
      expect(await checkUnit(path, text)).toBe('');
      await expect(checkUnit(path, text.replace('LimitNOFILE=', 'LimitNOFILE=x'))).resolves.toMatch(
        /Failed to parse resource value/,
      );
    } finally {
      await rm(home, { recursive: true });
    }
  });
});
