/** How the runner repeats, confirms and aborts test cases. The node is simulated. */
import { expect, test } from '@jest/globals';
import { NodeStartError, type Cluster } from '../../cluster/cluster.ts';
import { simulatedSingleNode, runCasesInVirtualTime } from '../../sim/conformance.ts';
import { Inaction } from '../harness/citations.ts';
import { crashViolation } from '../harness/harness.ts';
import { HarnessStopped, Inconclusive, provenViolation, violation } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { Timeout } from '../harness/witness.ts';
import { TestRunner } from './test-runner.ts';

const about = { name: 'scripted', rule: 'one-vote-a-term', source: 'Raft §5', says: '' } as const;
const seen = 'n1 voted twice';

const witness = { granted: { term: 1, voteGranted: true } } as const;

const errors = {
  violation: () => violation(witness, 'one vote', seen),
  stalled: () => violation(witness, 'one vote', seen),
  proven: () => provenViolation(witness, 'one vote', seen, { filedUnder: 'log-matching' }),
  crash: () => crashViolation(new Inaction([]), 'n1 exited', ''),
  unmet: () => new Inconclusive('n1 leads', 'it did not', new Timeout(1, []), 'voters-campaign'),
};
type Attempt = keyof typeof errors | 'pass';

/** Returns a fake test case. Each time it runs, it takes the next outcome from the front of `attempts`. */
function scripted(attempts: Attempt[], stalls = { stalledMs: 0 }): TestCase {
  const run = (): Promise<void> => {
    const attempt = attempts.shift();
    if (attempt === undefined) throw new Error('the runner made too many attempts');
    if (attempt === 'stalled') stalls.stalledMs += 200;
    return attempt === 'pass' ? Promise.resolve() : Promise.reject(errors[attempt]());
  };
  return { ...about, run };
}

test.each<[string, Attempt[], object]>([
  ['a violation counts when it recurs', ['violation', 'violation'], { outcome: 'failed', rule: about.rule }],
  ['a violation that does not recur does not count', ['violation', 'pass'], { outcome: 'passed' }],
  ['a timing-independent violation counts at once', ['proven'], { outcome: 'failed', rule: 'log-matching' }],
  [
    'a crash must recur to count against the rule',
    ['crash', 'crash'],
    { outcome: 'failed', rule: about.rule },
  ],
  [
    'a required precondition fails if it is also unmet when rerun alone',
    Array<Attempt>(4).fill('unmet'),
    { rule: 'voters-campaign' },
  ],
  ['a violation during a stall is rerun alone', ['stalled', 'pass'], { outcome: 'passed' }],
  [
    'a violation after a stall must still recur',
    ['stalled', 'violation', 'violation'],
    { outcome: 'failed' },
  ],
  [
    'a violation is inconclusive if the lab stalls every time',
    Array<Attempt>(6).fill('stalled'),
    { outcome: 'inconclusive', cause: 'overload' },
  ],
])('%s', async (_, attempts, expected) => {
  const stalls = { stalledMs: 0 };
  const results = await runCasesInVirtualTime({
    seed: 1,
    cases: [scripted(attempts, stalls)],
    lanes: 2,
    stalls,
  });
  expect(results).toMatchObject([expected]);
  expect(attempts).toEqual([]);
});

test('a stall during the start of the node does not explain a violation', async () => {
  const stalls = { stalledMs: 0 };
  const open = simulatedSingleNode({ seed: 1 });
  await using runner = new TestRunner({
    stalls,
    open: async (settings) => {
      const cluster = await open(settings);
      const start = cluster.start.bind(cluster);
      cluster.start = (node) => {
        stalls.stalledMs += 200;
        return start(node);
      };
      return cluster;
    },
  });
  const attempts = Array<Attempt>(5).fill('violation');
  expect(await runner.run(scripted(attempts))).toMatchObject({ outcome: 'failed' });
});

test('without confirmation, one attempt is final', async () => {
  await using runner = new TestRunner({ open: simulatedSingleNode({ seed: 1 }) });
  const run = (attempt: Attempt) => runner.run(scripted([attempt]), { confirms: false });
  expect(await run('violation')).toMatchObject({ outcome: 'failed' });
  expect(await run('unmet')).toMatchObject({ outcome: 'inconclusive' });
});

test('an interrupt ends the running test case, which is neither repeated nor reported', async () => {
  const interrupt = new AbortController();
  let attempts = 0;
  const waiting: TestCase = {
    ...about,
    async run(harness) {
      attempts += 1;
      interrupt.abort();
      await harness.time.until('something that never happens', () => false);
    },
  };
  const results = await runCasesInVirtualTime({ seed: 1, cases: [waiting], signal: interrupt.signal });
  expect({ attempts, results }).toEqual({ attempts: 1, results: [] });
});

test('a run that is aborted during probing is inconclusive, and does not affect other runs', async () => {
  await using runner = new TestRunner({ open: simulatedSingleNode({ seed: 1 }) });
  const interrupt = new AbortController();
  const aborted = runner.run(scripted([]), { signal: interrupt.signal });
  interrupt.abort();
  expect(await aborted).toMatchObject({ outcome: 'inconclusive' });
  expect(await runner.run(scripted(['pass']))).toMatchObject({ outcome: 'passed' });
});

test('probing opens no further cluster after the runner is disposed', async () => {
  let opened = 0;
  const wrapCluster = (cluster: Cluster): Cluster => {
    opened += 1;
    cluster.start = (node) => Promise.reject(new NodeStartError(node, 'not-ready', 'never ready', ''));
    return cluster;
  };
  const runner = new TestRunner({ open: simulatedSingleNode({ seed: 1, wrapCluster }) });
  // The first probe fails. Normally the runner would open a new cluster and probe again, without a snapshot.
  const probing = runner.profiles.standard(true).catch((error: unknown) => error);
  await runner[Symbol.asyncDispose]();
  expect({ error: await probing, opened }).toEqual({ error: expect.any(HarnessStopped), opened: 1 });
});
