import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import * as fc from 'fast-check';
import type { Fault } from '../../formats/plan/plan.ts';
import type { NemesisView } from './nemesis.ts';
import { partition } from './partition.ts';
import { viewOf } from './testdata/view.ts';

type Partition = Extract<Fault, { kind: 'partition' }>;

function view(size: number, leader: string | null = 'n1'): NemesisView {
  const nodes = Array.from({ length: size }, (_, i) => `n${i + 1}`);
  return viewOf(nodes, { leader });
}

function cuts(fault: Partition, of: NemesisView, seed = 1): Set<string> {
  const resolution = partition.resolve(fault, of, seededRandom(seed));
  if (resolution.kind === 'skipped') throw new Error(resolution.reason);
  return new Set(resolution.rules.map(({ flow }) => `${flow.from}>${flow.to}`));
}

const isolate: Partition = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'hold' };
const seeds = fc.integer({ min: 0, max: 2 ** 32 - 1 });

/** Returns, for each node, the number of nodes that it can reach in both directions, including itself. */
function seen(of: NemesisView, cut: Set<string>): number[] {
  return of.nodes.map(
    (a) => of.nodes.filter((b) => a === b || (!cut.has(`${a}>${b}`) && !cut.has(`${b}>${a}`))).length,
  );
}

describe('partitions', () => {
  test('isolate separates the target from all nodes, in both directions', () => {
    expect([...cuts(isolate, view(3))].sort()).toEqual(['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1']);
  });

  test('one-way cuts one direction only', () => {
    const oneWay = (direction: 'inbound' | 'outbound'): Partition => ({
      ...isolate,
      shape: 'one-way',
      direction,
    });
    expect([...cuts(oneWay('outbound'), view(3))].sort()).toEqual(['n1>n2', 'n1>n3']);
    expect([...cuts(oneWay('inbound'), view(3))].sort()).toEqual(['n2>n1', 'n3>n1']);
  });

  test('halves leave a majority on at most one side', async () => {
    await fc.assert(
      fc.property(seeds, fc.integer({ min: 2, max: 9 }), (seed, size) => {
        const of = view(size);
        const sizes = seen(
          of,
          cuts({ kind: 'partition', shape: 'halves', target: 'all', cut: 'close' }, of, seed),
        );
        expect(new Set(sizes)).toEqual(new Set([Math.floor(size / 2), Math.ceil(size / 2)]));
      }),
    );
  });

  test('in a bridge, only the middle nodes reach both sides', async () => {
    await fc.assert(
      fc.property(seeds, fc.integer({ min: 5, max: 9 }), (seed, size) => {
        const of = view(size);
        const sizes = seen(
          of,
          cuts({ kind: 'partition', shape: 'bridge', target: 'all', cut: 'close' }, of, seed),
        );
        const middle = size % 2 === 0 ? 2 : 1;
        expect(sizes.filter((count) => count === size)).toHaveLength(middle);
        expect(sizes.filter((count) => count === Math.floor((size - 1) / 2) + middle)).toHaveLength(
          size - middle,
        );
      }),
    );
  });

  test('in a ring, every node reaches a different majority', async () => {
    await fc.assert(
      fc.property(seeds, fc.constantFrom(5, 7, 9), (seed, size) => {
        const of = view(size);
        const cut = cuts(
          { kind: 'partition', shape: 'majorities-ring', target: 'all', cut: 'close' },
          of,
          seed,
        );
        expect(cut.size).toBeGreaterThan(0);
        for (const count of seen(of, cut)) expect(count).toBeGreaterThan(size / 2);
        const views = of.nodes.map((a) => of.nodes.filter((b) => !cut.has(`${a}>${b}`)).join());
        expect(new Set(views).size).toBe(size);
      }),
    );
  });

  const noQuorum: Partition = { kind: 'partition', shape: 'no-quorum', target: 'all', cut: 'close' };
  /** Returns the nodes on the leader's side. */
  const leadersSide = (of: NemesisView, seed: number): string[] => {
    const cut = cuts(noQuorum, of, seed);
    return of.nodes.filter((node) => !cut.has(`n1>${node}`));
  };

  test('no-quorum leaves the leader’s side one voter short', async () => {
    await fc.assert(
      fc.property(seeds, fc.integer({ min: 3, max: 9 }), (seed, size) => {
        expect(leadersSide(view(size), seed)).toHaveLength(Math.floor(size / 2));
      }),
    );
  });

  test('no-quorum may leave the leader all non-voters and a majority of the old configuration, but not of the new', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
        const possible = [
          { voters: five, learners: [] },
          { voters: ['n1', 'n2', 'n3'], learners: [] },
        ];
        const of = viewOf(five, { nodes: [...five, 'n6'], possible });
        expect(leadersSide(of, seed)).toEqual(['n1', 'n4', 'n5', 'n6']);
      }),
    );
  });

  test('no-quorum is skipped if the leader alone is a quorum', () => {
    expect(partition.resolve(noQuorum, view(1), seededRandom(1))).toMatchObject({ kind: 'skipped' });
  });

  test('is skipped if it targets the leader and there is none', () => {
    expect(partition.resolve(isolate, view(3, null), seededRandom(1))).toMatchObject({
      kind: 'skipped',
      code: 'no-leader',
    });
  });
});
