import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { ConfigTarget } from '../../../../../src/domain/capacity/config/common/file';
import { isName, nameFrom } from '../../../../../src/domain/capacity/config/common/names';
import {
  cfgValue,
  parseZooCfg,
} from '../../../../../src/domain/capacity/config/common/zooCfgParse';
import { readPlan } from '../../../../../src/domain/capacity/plan/document';
import { evaluatePlanInput } from '../../../../../src/domain/capacity/report/plan';
import { WHITELIST } from '../../../../../src/services/health/monitor/refusal';
import { ON_POSIX } from '../../../../tools/vitest/posix';
import { solved } from '../ensemble/ensembleSupport';
import { findFile, generateFiles, mergedText, evaluateSample } from './configSupport';

describe('zoo.cfg', () => {
  const cfgOf = (ensemble: object, ...targets: ConfigTarget[]) =>
    parseZooCfg(
      findFile(
        generateFiles(evaluateSample('queue', ensemble), { targets: new Set(targets) }),
        'zoo.cfg',
      ).text,
    );

  it('contains the server list if no dynamic config file is written', () => {
    const cfg = cfgOf({}, 'zoo');
    expect(cfgValue(cfg, 'server.1')).toBe('zk1:2888:3888:participant;2181');
    expect(cfgValue(cfg, 'dynamicConfigFile')).toBeUndefined();
    expect(cfgValue(cfgOf({}, 'zoo', 'dynamic'), 'server.1')).toBeUndefined();
  });

  it('has a client port and no server list or dynamic config file for a standalone server', () => {
    const alone = { voters: 1 };
    const cfg = cfgOf(alone, 'zoo', 'dynamic');
    expect(cfgValue(cfg, 'clientPort')).toBe('2181');
    expect(
      [...cfg.values.keys()].filter((key) => /^server|^dynamic|^standalone/.test(key)),
    ).toEqual([]);
    const files = generateFiles(evaluateSample('queue', alone));
    expect(files.map(({ path }) => path)).not.toContain('zoo.cfg.dynamic');
    expect(findFile(files, 'kubernetes.yml').text).not.toContain('ZOO_SERVERS');
  });

  it('enables the metrics provider only on request', () => {
    const metrics = 'metricsProvider.className';
    expect(cfgValue(cfgOf({}, 'zoo'), metrics)).toBeUndefined();
    expect(cfgValue(cfgOf({}, 'zoo', 'metrics'), metrics)).toMatch(/PrometheusMetricsProvider$/);
  });

  it('allows every four-letter word that the Health page uses', () => {
    const allowed = cfgValue(cfgOf({}, 'zoo'), '4lw.commands.whitelist')?.split(',');
    expect(allowed).toEqual(expect.arrayContaining(WHITELIST.line.split(',')));
  });

  it('converts the plan’s limits to each key’s unit', () => {
    const cfg = cfgOf(
      { preAllocBytes: 2 ** 20, sessionTimeoutMs: 60_000, snapshotsKept: 7 },
      'zoo',
    );
    expect(cfgValue(cfg, 'preAllocSize')).toBe('1024');
    expect(cfgValue(cfg, 'maxSessionTimeout')).toBe('60000');
    expect(cfgValue(cfg, 'autopurge.snapRetainCount')).toBe('7');
  });
});

describe('a write-heavy plan with five voters and shared watches', () => {
  const ownLoad = { writesPerSecond: 4000, dataBytes: 2000, watches: 1000, watchedPaths: 10 };
  const plan = readPlan({ version: 2, ownLoad, ensemble: { voters: 5 } });
  const evaluated = solved(evaluatePlanInput(solved(plan).input));
  const textOf = (path: string): string => findFile(generateFiles(evaluated), path).text;

  it.each(['zoo.cfg', 'local/server.1/zoo.cfg', 'docker-compose.yml', 'kubernetes.yml'])(
    'keeps ZooKeeper’s defaults in %s',
    (path) => {
      expect(textOf(path)).not.toMatch(
        /(commitLogCount|watchManagerName|leaderServes|snapCount|preAllocSize|SessionTimeout|MasterLimit)=/,
      );
    },
  );
});

describe('java.env', () => {
  it('sets jute.maxbuffer only if the plan overrides the default', () => {
    const envOf = (ensemble: object) =>
      findFile(generateFiles(evaluateSample('queue', ensemble)), 'java.env').text;
    expect(envOf({})).not.toContain('jute.maxbuffer');
    expect(envOf({ maxBufferBytes: 4_194_304 })).toContain(' -Djute.maxbuffer=4194304 ');
  });

  it('preserves the user’s JVM flags when sourced by a shell', ON_POSIX, () => {
    const flagsOf = (existing: string): string => {
      const text = mergedText(
        evaluateSample('queue'),
        'java.env',
        new Map([['java.env', existing]]),
      );
      expect(mergedText(evaluateSample('queue'), 'java.env', new Map([['java.env', text]]))).toBe(
        text,
      );
      const script = `${text}\nprintf %s "$SERVER_JVMFLAGS"`;
      return execFileSync('/bin/sh', ['-euc', script], { env: {}, encoding: 'utf8' });
    };

    const ours = flagsOf('');
    expect(ours).toMatch(/^-XX:\+UseG1GC /);
    const theirs =
      '-Djava.security.auth.login.config=/etc/zookeeper/jaas.conf -XX:MaxGCPauseMillis=50';
    expect(flagsOf(`# SASL\nSERVER_JVMFLAGS="${theirs}"\n`)).toBe(`${ours} ${theirs}`);
  });
});

describe('nameFrom', () => {
  it.each([
    ['queue', 'queue'],
    ['My Plan (2)', 'my-plan-2'],
    ['42-plan', 'plan'],
    ['…', 'zookeeper'],
    ['a'.repeat(60), 'a'.repeat(40)],
  ])('derives a valid name from %j', (text, expected) => {
    expect(nameFrom(text)).toBe(expected);
    expect(isName(expected)).toBe(true);
  });
});
