/** `lab/sim/__tests__/variants.sim.test.ts` tests the other variants, in whole clusters. */
import { expect, test } from '@jest/globals';
import { votersOnly } from '../core/configuration.ts';
import type { Entry } from '../core/entry.ts';
import type { Message } from '../core/messages.ts';
import { withMessages } from '../mutants/interceptors.ts';
import { compose } from '../mutants/mutant.ts';
import { encodeCommand } from '../registers/command.ts';
import { referenceComposition, type Composition } from '../runtime/composition.ts';
import type { Core } from '../runtime/driver.ts';
import { combine, variants, withNeeded } from './variants.ts';

const nodeWith = (...names: string[]): Composition => compose(combine(names), referenceComposition);

test('a variant brings the variants that it needs, and the order of the names does not matter', () => {
  expect(withNeeded(['ignores-older-terms', 'no-no-op'])).toEqual([
    'no-no-op',
    'no-pre-vote',
    'no-leader-stickiness',
    'ignores-older-terms',
  ]);
  expect(withNeeded(Object.keys(variants).toReversed())).toEqual(Object.keys(variants));
});

const start = { index: 0, term: 0 };
const configuration = votersOnly(['n1', 'n2', 'n3']);

/** Returns a follower in term 3 with two uncommitted entries, after it has received a message from n2. */
function followerAfter({ createRaft, rules }: Composition, message: Message): Core {
  const entries = [1, 2].map((index): Entry => ({ index, term: 3, payload: { kind: 'no-op' } }));
  const raft = createRaft({
    id: 'n1',
    incarnation: 1,
    keptEntries: 0,
    rules,
    random: () => 0,
    timing: { heartbeatTicks: 1, electionTicksMin: 5, electionTicksMax: 10, catchUpTicks: 10 },
    recovered: {
      hardState: { term: 3, votedFor: null, commit: 0 },
      base: start,
      entries,
      configuration,
      snapshot: null,
    },
  });
  raft.step({ kind: 'message', from: 'n2', message });
  return raft;
}

test('fixed-timeouts ignores the configured timeouts', () => {
  const configured = {
    heartbeatMs: 100,
    electionMs: [1_000, 2_000],
    snapshotEntries: 5,
    leaseReads: false,
  } as const;
  expect(nodeWith().tune?.(configured)).toEqual(configured);
  expect(nodeWith('fixed-timeouts').tune?.(configured)).toEqual({
    ...configured,
    heartbeatMs: 50,
    electionMs: [150, 300],
  });
});

test('term-zero-is-local follows a leader of term 0, which the reference node refuses', () => {
  const heartbeat = { kind: 'heartbeat', term: 0, round: 1, commit: 0, sent: start } as const;
  expect(followerAfter(nodeWith(), heartbeat).status.leader).toBeNull();
  expect(followerAfter(nodeWith('term-zero-is-local'), heartbeat).status.leader).toBe('n2');
});

test('installs-redundant-snapshots installs a snapshot of a prefix of its log', () => {
  const snapshot = { base: { index: 1, term: 3 }, configuration, data: new Uint8Array(1) };
  const chunk = { kind: 'snapshot-chunk', term: 3, ...snapshot, offset: 0, isLast: true } as const;
  expect(followerAfter(nodeWith(), chunk).takeEffects().install).toBeNull();
  expect(followerAfter(nodeWith('installs-redundant-snapshots'), chunk).takeEffects().install).toEqual(
    snapshot,
  );
});

test('drops-duplicate-commands skips a repeated command, even after a snapshot', () => {
  const write = (index: number, request: number, value: string): Entry => {
    const command = encodeCommand({
      incarnation: 1,
      request,
      session: null,
      operation: { kind: 'write', key: 'x', value },
    });
    return { index, term: 1, payload: { kind: 'command', command } };
  };
  const valueAfterRepeat = ({ createRegisters }: Composition): string | null => {
    const [first, restored] = [createRegisters(), createRegisters()];
    first.apply(write(1, 1, 'one'));
    first.apply(write(2, 2, 'two'));
    restored.restore(first.snapshot());
    restored.apply(write(3, 1, 'one'));
    return restored.read('x');
  };
  expect(valueAfterRepeat(nodeWith())).toBe('one');
  expect(valueAfterRepeat(nodeWith('drops-duplicate-commands'))).toBe('two');
});

test.each([
  ['records-leader-as-vote', 'n3'],
  ['repeats-vote-unchecked', 'n2'],
])('%s grants a late request of %s, after it has voted for n2 and n3 has won', (name, candidate) => {
  const last = { index: 2, term: 3 };
  const request = {
    kind: 'vote-request',
    term: 4,
    pre: false,
    transfer: false,
    last,
    committed: start,
  } as const;
  const heartbeat = { kind: 'heartbeat', term: 4, round: 1, commit: 0, sent: start } as const;
  const votesOf = (node: Composition): string[] => {
    const raft = followerAfter(node, request);
    raft.step({ kind: 'message', from: 'n3', message: heartbeat });
    raft.step({ kind: 'message', from: candidate, message: request });
    const votes: string[] = [];
    withMessages(raft.takeEffects(), ({ to, message }) => {
      if (message.kind === 'vote' && message.granted) votes.push(to);
      return [];
    });
    return votes;
  };
  expect(votesOf(nodeWith())).toEqual(['n2']);
  expect(votesOf(nodeWith(name))).toEqual(['n2', candidate]);
});
