import { expect, test } from '@jest/globals';
import type { Composition } from './composition.ts';
import { traced, type TraceLine } from './trace.ts';

/** A fake Raft core. `step` takes changes to the status instead of real inputs. */
class FakeCore {
  status = {
    role: 'leader',
    term: 3,
    commitIndex: 0,
    lastLogIndex: 5,
    configIndex: 0,
    voters: ['n1', 'n2', 'n3'],
    outgoing: [],
  };

  step(change: Partial<FakeCore['status']>): void {
    this.status = { ...this.status, ...change };
  }

  takeEffects(): object {
    const hardState = { term: 4, votedFor: null };
    return { send: [], append: { hardState, entries: [], base: null, truncateFrom: null }, restore: null };
  }
}

test('attributes a commit to the leader’s term, even if it steps down in the same turn', () => {
  const emitted: TraceLine[] = [];
  const parts = { createRaft: () => new FakeCore() } as unknown as Composition;
  const raft = traced(parts, (lines) => emitted.push(...lines)).createRaft(
    {} as never,
  ) as unknown as FakeCore;

  raft.step({ commitIndex: 5 });
  raft.step({ role: 'follower' });
  raft.takeEffects();

  expect(emitted).toEqual([
    { raft: 'leader', term: 3 },
    { raft: 'commit', term: 3, index: 5, entryTerm: undefined },
  ]);
});
