/** Checks that the variants are correct and live under faults, and that each of them changes the node. */
import { createHash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { withNeeded } from '@raft-lab/node/variants/variants.ts';
import { randomVariants, variants } from '../support/variants.ts';
import { withVariants } from './changed-node.ts';
import { simulate } from './sim-run.ts';
import { sample } from '../support/testing/nightly.ts';

const short = { nodes: 3, durationMs: 6_000, rate: 30 };
const limitMs = 300_000;
/** The number of seeds to try. It is generous, because some variants differ only in rare situations. */
const seedsMax = 40;

/** These rarely or never differ in a simulated cluster. `node/variants/variants.test.ts` shows their effect. */
const testedDirectly = [
  'fixed-timeouts',
  'term-zero-is-local',
  'repeats-vote-unchecked',
  'drops-duplicate-commands',
  'installs-redundant-snapshots',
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

test.each(
  sample(
    variants.map(({ name }) => name).filter((name) => !testedDirectly.includes(name)),
    3,
  ),
)(
  '%s is correct, and changes the messages between the nodes',
  async (name) => {
    const needed = withNeeded([name]).filter((other) => other !== name);
    let differs = false;
    for (let seed = 1; seed <= seedsMax && !differs; seed += 1)
      differs = (await messagesOf([name], seed)) !== (await messagesOf(needed, seed));
    expect(differs).toBe(true);
  },
  limitMs,
);

const seeds = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, at) => first + at);
const combined = { nodes: 5, durationMs: 12_000, rate: 30 };

test.each(sample(seeds(1, 20), 2))(
  'combination %i keeps every invariant on a faulty network and faulty disks',
  async (seed) => {
    const { finding } = await simulate({ seed, ...combined }, withVariants(randomVariants(seed)));
    expect(finding).toBeUndefined();
  },
  limitMs,
);

test.each(sample(seeds(21, 12), 2))(
  'combination %i passes the checks of a black-box run, with captured messages and traces',
  async (seed) => {
    const options = { seed, ...combined, blackBox: true, captured: true, traced: true };
    const { judgement } = await simulate(options, withVariants(randomVariants(seed)));
    // A run this short may miss a planned fault, which leaves `coverage` inconclusive.
    const checked = judgement.properties.filter(({ name }) => name !== 'coverage');
    expect(checked.filter(({ verdict }) => verdict === 'fail' || verdict === 'undecided')).toEqual([]);
    expect(checked.filter(({ verdict }) => verdict === 'pass').map(({ name }) => name)).toEqual(
      expect.arrayContaining(['linearizable', 'messages']),
    );
  },
  limitMs,
);

test(
  'a heartbeat with the term of a snapshot does not accuse its leader of a lost entry',
  async () => {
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
    expect(judgement.properties.find(({ name }) => name === 'messages')).toMatchObject({ verdict: 'pass' });
  },
  limitMs,
);

test('a defeated candidate may record the leader as its vote', async () => {
  const node = withVariants(['records-leader-as-vote', 'no-pre-vote']);
  const { finding, judgement } = await simulate({ seed: 1, ...combined, traced: true }, node);
  expect({ finding, cause: judgement.cause }).toEqual({ finding: undefined, cause: undefined });
});
