/** The other example plans, with each mutant, peer protocol and kind of cluster. */
import { describe, expect, test } from '@jest/globals';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { withVariables } from '../../support/testing/with-variables.ts';
import {
  caught,
  decided,
  evidenceOf,
  jepsen,
  propertyOf,
  showsLostWrite,
  troubles,
  type Results,
} from '../testdata/jepsen-run.ts';
import { sampled } from '../../support/testing/sampled.ts';

const outOfDate = (results: Results): boolean =>
  evidenceOf(results, 'linearizable').some(({ summary }) =>
    /(stale read|lost update|new then old).*\bx\d/i.test(summary),
  );

describe('in processes', () => {
  test('the reference node passes changing-cluster.yaml, and every kind of membership change is covered', async () => {
    const results = await decided('changing-cluster.yaml', '--cluster', 'process');
    expect(troubles(results)).toEqual([]);
    const seen = (prefix: string) =>
      results.coverage.filter(({ name }) => name.startsWith(prefix)).map(({ name }) => name);
    expect(seen('change:').length).toBeGreaterThan(3);
    expect(seen('snapshot-installs')).toEqual(['snapshot-installs', 'snapshot-installs:joiner']);
    expect(propertyOf(results, 'membership')?.verdict).toBe('pass');
    const changes = results.coverage.filter(({ name }) => name.startsWith('change:'));
    expect(changes.filter((change) => change.seen === 0)).toEqual([]);
  });

  test.each(
    sampled<[name: string, plan: string, flags: string[]]>([
      [
        'with its native peer protocol, which the lab cannot parse',
        'deposed-leader.yaml',
        ['--env', 'RAFT_RPC=off'],
      ],
      ['with RPCs', 'deposed-leader.yaml', []],
      ['with RPCs', 'lost-acknowledgement.yaml', []],
    ]),
  )('the reference node %s passes %s', async (_, plan, flags) => {
    expect(troubles(await decided(plan, '--cluster', 'process', ...flags))).toEqual([]);
  });

  test.each(
    sampled<[string, string, typeof outOfDate]>([
      ['stale-reads', 'deposed-leader.yaml', outOfDate],
      ['early-ack', 'lost-acknowledgement.yaml', outOfDate],
      ['never-flushes', 'power-cut.yaml', showsLostWrite],
    ]),
  )('the mutant %s is caught by %s, with evidence of the lost value', async (mutant, plan, isExpected) => {
    const results = await caught(mutant, plan, isExpected);
    expect(results.exitCode).toBe(1);
  });

  test('an unreachable new node is promoted only after it catches up, and promotes-laggards is caught', async () => {
    const plan = ['unreachable-newcomer.yaml', '--cluster', 'process'] as const;
    expect(troubles(await decided(...plan))).toEqual([]);
    const mutant = await jepsen(...plan, '--mutant', 'promotes-laggards');
    expect(propertyOf(mutant, 'membership')?.verdict).toBe('fail');
    expect(evidenceOf(mutant, 'membership')[0]).toMatchObject({
      rule: 'promotes-caught-up',
      summary: expect.stringContaining('n4'),
    });
    expect(mutant.exitCode).toBe(1);
  });
});

(await describeWithEngine())('in containers', () => {
  test('as on macOS, the reference node passes, and its messages and its traffic are checked', async () => {
    using _ = withVariables({ RAFT_LAB_LINUX: 'off' });
    const results = await decided('power-cut.yaml', '--cluster', 'docker');
    expect(troubles(results)).toEqual([]);
    expect(['messages', 'budget'].map((name) => propertyOf(results, name)?.verdict)).toEqual([
      'pass',
      'pass',
    ]);
  });

  test('as on macOS, a node that never flushes is caught', async () => {
    using _ = withVariables({ RAFT_LAB_LINUX: 'off' });
    expect((await caught('never-flushes', 'power-cut.yaml', showsLostWrite, 'docker')).exitCode).toBe(1);
  });
});
