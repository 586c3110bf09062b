import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { Status } from '../../formats/history/history.ts';
import { fallBehind } from './fall-behind.ts';
import type { Context, NemesisView } from './nemesis.ts';
import { viewOf } from './testdata/view.ts';

const nodes = ['n1', 'n2', 'n3'];
const fault = { kind: 'fall-behind', target: 'n3', cut: 'close' } as const;

function view(snapshots: Readonly<Record<string, number>>, features = ['snapshot']): NemesisView {
  const status = (node: string): Status => ({
    id: node,
    role: 'follower',
    term: 1,
    leader: 'n1',
    features,
    lastLogIndex: 250,
    snapshotIndex: snapshots[node] ?? 0,
  });
  return viewOf(nodes, { status });
}

function isDone(snapshots: Readonly<Record<string, number>>): boolean | undefined {
  const context = { view: () => view(snapshots), snapshotEntries: 100 } as unknown as Context;
  return fallBehind.isDone?.({ step: 's', fault, nodes: ['n3'], rules: [] }, context);
}

describe('falling behind', () => {
  test('isolates the target from all nodes, in both directions', () => {
    const found = fallBehind.resolve(fault, view({}), seededRandom(1));
    if (found.kind === 'skipped') throw new Error(found.reason);
    const flows = found.rules.map(({ flow }) => `${flow.from}>${flow.to}`).sort();
    expect(flows).toEqual(['n1>n3', 'n2>n3', 'n3>n1', 'n3>n2']);
  });

  test('is done once every other voter has compacted past the target’s log and the retained entries', () => {
    expect(isDone({ n1: 351, n2: 360 })).toBe(true);
    expect(isDone({ n1: 351, n2: 350 })).toBe(false);
    expect(isDone({ n1: 351 })).toBe(false);
  });

  test('is skipped if the nodes do not support snapshots', () => {
    expect(fallBehind.resolve(fault, view({}, []), seededRandom(1))).toMatchObject({
      kind: 'skipped',
      isFinal: true,
    });
  });
});
