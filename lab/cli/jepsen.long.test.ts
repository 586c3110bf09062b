/**
 * The main job, end to end: real nodes, real faults, the example plans. The right node passes, and each wrong
 * one is caught. The quickest of them are in `jepsen.test.ts`.
 */
import { describe, expect, jest, test as inTurn } from '@jest/globals';
import { describeWithEngine } from '../cluster/docker/testing/test-engine.ts';
import { hasLoopDevices } from '../cluster/testdata/loop-devices.ts';
import { caught, decided, jepsen, judged, nothing, troubles } from './testdata/jepsen-run.ts';

// A run takes up to two minutes on a busy machine, and may be done three times.
jest.setTimeout(600_000);

if (!hasLoopDevices())
  process.stderr.write('SKIPPED: no disk lost what was not flushed, which needs root and loop devices.\n');

/** Runs mostly wait: they go side by side, each with a store of its own. */
const test = inTurn.concurrent;

describe('in processes', () => {
  test.each(['deposed-leader.yaml', 'lost-acknowledgement.yaml'])(
    'the reference node passes %s',
    async (plan) => {
      expect(troubles(await decided(plan, '--cluster', 'process'))).toEqual([]);
    },
  );

  test('the reference node passes in its own protocol, which the lab cannot read', async () => {
    const results = await decided('deposed-leader.yaml', '--cluster', 'process', '--env', 'RAFT_RPC=off');
    expect(troubles(results)).toEqual([]);
  });

  test('the reference node passes changing-cluster.yaml, with every kind of change seen', async () => {
    const results = await decided('changing-cluster.yaml', '--cluster', 'process');
    expect(troubles(results)).toEqual([]);
    const seen = (beginning: string) =>
      results.coverage.filter(({ name }) => name.startsWith(beginning)).map(({ name }) => name);
    expect(seen('change:').length).toBeGreaterThan(3);
    expect(seen('snapshot-installs')).toEqual(['snapshot-installs', 'snapshot-installs:joiner']);
    expect(judged(results, 'membership')).toMatch(/^pass: [4-9]\d* changes were committed/);
  });

  const outOfDate = /(stale read|lost update|new then old) on key x\d/i;
  test.each([
    ['stale-reads', 'deposed-leader.yaml', outOfDate],
    ['early-ack', 'lost-acknowledgement.yaml', outOfDate],
    ...(hasLoopDevices() ? [['never-flushes', 'power-cut.yaml', nothing] as const] : []),
  ])('the mutant %s is caught by %s, which names the value', async (mutant, plan, says) => {
    const results = await caught(mutant, plan, says);
    expect(judged(results, 'linearizable')).toMatch(says);
    expect(results.exitCode).toBe(1);
  });

  test('a newcomer that nobody can reach votes later, or the node is caught', async () => {
    const plan = ['unreachable-newcomer.yaml', '--cluster', 'process'] as const;
    expect(troubles(await decided(...plan))).toEqual([]);
    const mutant = await jepsen(...plan, '--mutant', 'promotes-laggards');
    expect(judged(mutant, 'membership')).toMatch(/^fail: Expected n4 to catch up before it becomes a voter/);
    expect(mutant.exitCode).toBe(1);
  });
});

(await describeWithEngine())('in containers', () => {
  test('the reference node passes, and a mutant is caught', async () => {
    // One after the other: each has all of its containers start at the same moment.
    expect(troubles(await decided('power-cut.yaml', '--cluster', 'docker'))).toEqual([]);
    const mutant = await caught('forgets-log', 'power-cut.yaml', /^fail: /, 'docker');
    expect(judged(mutant, 'linearizable')).toMatch(/^fail: /);
    expect(mutant.exitCode).toBe(1);
  });
});
