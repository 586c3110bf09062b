/** Checks that the variants are correct and live under faults, and that each of them changes the node. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { withNeeded } from '@raft-lab/node/variants/variants.ts';
import { randomVariants, variants } from '../../support/variants.ts';
import { withVariants } from '../reference/changed-node.ts';
import { simulate, simulateReference } from '../sim-run.ts';
import { checkCapture, type NodeEvent } from '../../check/invariants/messages/check-capture.ts';
import { planSchema } from '../../formats/plan/plan.ts';
import { readPlan } from '../../formats/plan/read-plan.ts';
import { generateSimRun, searchSetup } from '../sim-plan.ts';
import { seeds } from '../../support/testing/sampled.ts';

const combined = { nodes: 5, durationMs: 12_000, rate: 30 };

const short = { nodes: 3, durationMs: 6_000, rate: 30 };
/** The number of seeds to try. It is generous, because some variants differ only in rare situations. */
const seedsMax = 40;

/**
 * The variants that rarely or never differ in a simulated cluster. Their tests are below, and in
 * `node/variants/`.
 */
const testedDirectly = [
  'fixed-timeouts',
  'term-zero-is-local',
  'repeats-vote-unchecked',
  'drops-duplicate-commands',
  'installs-redundant-snapshots',
  'commits-before-sending-removal',
  'confirms-transfers-late',
];

const hashes = new Map<string, string>();

/** Simulates a seed with all invariants on, expects it to pass, and returns a hash of the messages that were sent. */
async function messagesOf(names: readonly string[], seed: number): Promise<string> {
  const key = `${names.join(',')} ${seed}`;
  const known = hashes.get(key);
  if (known !== undefined) return known;
  const hash = createHash('sha256');
  const { finding } = await simulate({ seed, ...short }, withVariants(names), (cluster) =>
    cluster.onEvent((event, atNs) => {
      if (event.kind === 'sent') hash.update(JSON.stringify([atNs, event.to, event.message], withoutBytes));
    }),
  );
  expect({ seed, finding }).toEqual({ seed, finding: undefined });
  const digest = hash.digest('hex');
  hashes.set(key, digest);
  return digest;
}

function withoutBytes(_: string, value: unknown): unknown {
  return value instanceof Uint8Array ? value.length : value;
}

test.each(variants.map(({ name }) => name).filter((name) => !testedDirectly.includes(name)))(
  '%s is correct, and changes the messages between the nodes',
  async (name) => {
    const needed = withNeeded([name]).filter((other) => other !== name);
    let differs = false;
    for (let seed = 1; seed <= seedsMax && !differs; seed += 1)
      differs = (await messagesOf([name], seed)) !== (await messagesOf(needed, seed));
    expect(differs).toBe(true);
  },
);

test.each(seeds([1], 20))(
  'combination %i keeps every invariant on a faulty network and faulty disks',
  async (seed) => {
    const { finding } = await simulate({ seed, ...combined }, withVariants(randomVariants(seed)));
    expect(finding).toBeUndefined();
  },
);

test.each(seeds([21], 12))(
  'combination %i passes the checks of a black-box run, with captured messages and traces',
  async (seed) => {
    const options = { seed, ...combined, blackBox: true, captured: true, traced: true };
    const { judgement } = await simulate(options, withVariants(randomVariants(seed)));
    // A run this short may miss a planned fault, which leaves `coverage` inconclusive.
    const checked = judgement.properties.filter(({ name }) => name !== 'coverage');
    expect(checked.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
    expect(checked.filter(({ outcome }) => outcome === 'passed').map(({ name }) => name)).toEqual(
      expect.arrayContaining(['linearizable', 'messages']),
    );
  },
);

test('a heartbeat with the term of a snapshot does not accuse its leader of a lost entry', async () => {
  const node = withVariants(['heartbeats-beside-snapshot', 'snapshots-often']);
  const { judgement, messages } = await simulate(
    { seed: 1, ...combined, rate: 20, blackBox: true, isDefaultRun: true },
    node,
  );
  const termsAtOne = messages.flatMap((line) =>
    'call' in line && line.call.type === 'AppendEntries' && line.call.prevLogIndex === 1
      ? line.call.prevLogTerm
      : [],
  );
  expect(new Set(termsAtOne).size).toBeGreaterThan(1);
  expect(judgement.properties.find(({ name }) => name === 'messages')).toMatchObject({ outcome: 'passed' });
});

test('a defeated candidate may record the leader as its vote', async () => {
  const node = withVariants(['records-leader-as-vote', 'no-pre-vote']);
  const { finding, judgement } = await simulate({ seed: 1, ...combined, traced: true }, node);
  expect({ finding, cause: judgement.cause }).toEqual({ finding: undefined, cause: undefined });
});

function simulatePlan(node: Parameters<typeof simulateReference>[0], plan: object, invariants?: 'fail') {
  const setup = generateSimRun({ seed: 1, ...short, blackBox: true });
  const parsed = readPlan(JSON.stringify(plan), 'plan.json', setup.plan);
  return simulateReference(node, { ...setup, plan: parsed }, { captured: true, invariants });
}

test('a leader may commit in a configuration that it has not sent', async () => {
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const slow = { kind: 'latency', direction: 'inbound', latencyMs: 120, jitterMs: 0 };
  const schedule = [
    { id: 'lead', afterMs: 0, forMs: 100, fault: { kind: 'transfer', target: 'n1' } },
    ...['n3', 'n4'].map((target) => ({
      id: target,
      afterMs: 1_000,
      forMs: 3_000,
      fault: { ...slow, target },
    })),
    {
      id: 'remove',
      afterMs: 2_000,
      forMs: 2_000,
      fault: { kind: 'membership', change: 'remove', target: 'n4' },
    },
  ];
  const node = withVariants(['commits-before-sending-removal']);
  const { finding, messages } = await simulatePlan(node, { nodes: voters, voters, schedule }, 'fail');
  // If the leader crashed here, no message would ever show the configuration.
  const before = messages.slice(
    0,
    messages.findIndex((line) => JSON.stringify(line).includes('configuration')),
  );
  const request = {
    kind: 'change-requested',
    node: 'n1',
    timeNs: 0,
    from: voters,
    to: voters.slice(0, 3),
  } as const;
  const rulesWith = (events: readonly NodeEvent[]): string[] =>
    checkCapture(before, { voters, outgoing: [] }, events).violations.map(({ rule }) => rule);
  expect(rulesWith([])).toContain('committed-on-quorum');
  expect(rulesWith([request])).toEqual([]);
  expect(finding).toBeUndefined();
});

test('a transfer may be confirmed after a further election', async () => {
  const schedule = [
    { id: 'first', afterMs: 0, forMs: 100, fault: { kind: 'transfer', target: 'n1' } },
    { id: 'second', afterMs: 2_000, forMs: 100, fault: { kind: 'transfer', target: 'n2' } },
    { id: 'kill', afterMs: 2_200, forMs: 1_500, fault: { kind: 'kill', target: 'n2' } },
  ];
  const { finding, history } = await simulatePlan(withVariants(['confirms-transfers-late']), { schedule });
  const [request, response] = history.filter(({ f }) => f === 'transfer-leadership').slice(-2);
  expect(response?.type).toBe('ok');
  expect(Number(response?.time) - Number(request?.time)).toBeGreaterThan(0.9e9);
  expect(finding).toBeUndefined();
});

test.each([
  ['linearizable', 'fail'],
  ['linearizable-writes', 'pass'],
])('with stale reads, the verdict by %s is %s', async (property, verdict) => {
  const fault = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' };
  const schedule = [{ id: 'last', afterMs: 3_000, forMs: 3_000, fault }];
  const node = withVariants(['no-check-quorum']);
  const rules = { ...node.rules, readsNeedRound: () => false };
  const stale = { ...node, rules };
  expect(await simulatePlan(stale, { schedule, judgedBy: [property] })).toMatchObject({ verdict });
});

test.each([
  ['a change that would leave no voter', 10_200_264],
  ['a follower that restarts after its last acknowledgement', 10_400_056],
  ["a removed node's late response", 10_400_103],
])('a stored plan does not fail %s', async (_, seed) => {
  const lines = await readFile(new URL('../testdata/triggered-plans.jsonl', import.meta.url), 'utf8');
  const plan = planSchema.parse(
    JSON.parse(lines.split('\n').find((line) => line.includes(`"seed":${seed}`)) ?? ''),
  );
  const node = withVariants(randomVariants(seed));
  expect((await simulateReference(node, searchSetup(plan), { stopsAtExit: true })).verdict).not.toBe('fail');
});
