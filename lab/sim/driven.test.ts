/** Drives a simulated cluster step by step, looks at it, and changes its rules. */
import { expect, test } from '@jest/globals';
import type { InvariantName } from '../check/invariants/violation.ts';
import { nsPerMs } from './world/virtual-time.ts';
import { SimCluster } from './world/sim-cluster.ts';
import { drawSimRun } from './sim-plan.ts';
import { simulate } from './sim-run.ts';

const options = { seed: 7, nodes: 5, durationMs: 12_000, rate: 40 };
const limitMs = 600_000;

test(
  'a run that stops at many instants is the same as one that runs through',
  async () => {
    const pieceNs = 333 * nsPerMs;
    let pieces = 0;
    let isOver = false;
    const drive = async ({ clock }: SimCluster): Promise<void> => {
      for (; !isOver; pieces += 1) {
        await clock.runTo(pieces * pieceNs);
        expect(clock.nowNs()).toBeLessThanOrEqual(pieces * pieceNs);
      }
    };
    let driving: Promise<void> | undefined;
    const inPieces = await simulate(options, undefined, (cluster) => {
      driving = drive(cluster);
    });
    isOver = true;
    await driving;
    const through = await simulate(options);
    expect(pieces).toBeGreaterThan(36);
    expect(inPieces.digest).toBe(through.digest);
    expect(inPieces.history).toEqual(through.history);
  },
  limitMs,
);

test('a rule is switched off in the middle of a run: its law is broken, and the nodes go on', async () => {
  const { plan, conditions } = drawSimRun(options);
  const broken: { readonly law: InvariantName; readonly atNs: number }[] = [];
  await using cluster = new SimCluster({ ...plan, conditions, keepGoing: true });
  cluster.onEvent((event, atNs) => {
    if (event.kind === 'law-broken') broken.push({ law: event.law, atNs });
  });
  const { clock, rules } = cluster;
  for (const node of plan.voters) void cluster.start(node);
  /** Asks every node for a register, and lets a second go by. */
  const readForASecond = async (): Promise<void> => {
    for (const node of plan.voters) {
      const request = { method: 'GET', path: '/registers/x', timeoutMs: 500 } as const;
      cluster
        .endpoint(node, 'observer')
        .send(request)
        .catch(() => undefined);
    }
    await clock.runTo(clock.nowNs() + 1_000 * nsPerMs);
  };
  await clock.runTo(5_000 * nsPerMs);
  await readForASecond();
  expect(broken).toEqual([]);
  rules.readsNeedRound = () => false;
  await readForASecond();
  expect(broken[0]).toMatchObject({ law: 'reads-need-round' });
  expect(broken[0]?.atNs).toBeGreaterThanOrEqual(6_000 * nsPerMs);
  expect(cluster.violation).toBeUndefined();
  rules.readsNeedRound = () => true;
  const seen = broken.length;
  await readForASecond();
  expect(broken.length).toBe(seen);
});
