/** Feeds the cluster-wide checks of the simulator with correct and with faulty sequences of events. */
import { describe, expect, test } from '@jest/globals';
import { votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import { zeroCounts } from '../../world/counters.ts';
import type { InvariantName } from '../../../check/invariants/violation.ts';
import type { DiskView } from '../../../check/invariants/full-view/cluster-checker.ts';
import { SimInvariants } from './sim-invariants.ts';
import { ShadowLog } from './shadow-log.ts';

const reported: InvariantName[] = [];

/**
 * Creates a checker. By default, each node's disk holds every entry and a term higher than any in these
 * tests, so that the durability checks pass.
 */
function checkerOf(
  disk: DiskView<Entry> | ((node: string) => DiskView<Entry>) = {
    hardState: { term: 100, votedFor: null },
    lastIndex: 100,
    holds: () => true,
    wipes: 0,
  },
): SimInvariants {
  return new SimInvariants(
    zeroCounts(),
    first.voters,
    typeof disk === 'function' ? disk : () => disk,
    (violation) => {
      if (violation !== undefined) reported.push(violation.rule);
    },
  );
}

const first = votersOnly(['n1', 'n2', 'n3']);
const noLeaders = (): [] => [];

function command(index: number, term: number, text: string): Entry {
  return { index, term, payload: { kind: 'command', command: new TextEncoder().encode(text) } };
}

function configuration(index: number, term: number, voters: readonly string[]): Entry {
  return { index, term, payload: { kind: 'configuration', configuration: votersOnly(voters) } };
}

function logOf(...entries: readonly Entry[]): ShadowLog {
  return new ShadowLog({ base: { index: 0, term: 0 }, entries });
}

/** Makes the other nodes vote for `node`, and reports `node` to the checker as the leader of `term`. */
function elect(checker: SimInvariants, node: string, term: number, log: ShadowLog): void {
  for (const voter of first.voters) if (voter !== node) checker.onSend(voter, voteFor(node, term));
  checker.onLeader(node, term, log, first);
}

function voteFor(candidate: string, term: number): Outgoing {
  const committed = { index: 0, term: 0 };
  return {
    to: candidate,
    message: { kind: 'vote', term, voterTerm: term, pre: false, granted: true, committed },
  };
}

/** Returns the invariants that are reported as violated during `work`. */
function violatedBy(work: () => void): readonly InvariantName[] {
  reported.length = 0;
  work();
  return [...reported];
}

describe('the cluster-wide invariants', () => {
  test('a term has at most one leader', () => {
    const checker = checkerOf();
    elect(checker, 'n1', 1, logOf());
    checker.onLeader('n1', 1, logOf(), first);
    elect(checker, 'n2', 2, logOf());
    expect(violatedBy(() => checker.onLeader('n2', 1, logOf(), first))).toEqual(['one-leader-a-term']);
  });

  test('log matching: an index and a term identify one entry and its predecessor', () => {
    const checker = checkerOf();
    checker.onAppend('n1', [command(1, 1, 'a'), command(2, 2, 'b')], 0);
    checker.onAppend('n2', [command(1, 1, 'a')], 0);
    checker.onAppend('n2', [command(2, 2, 'b')], 1);
    // A conflicting entry with a different term at the same index does not violate log matching. A later
    // leader will overwrite one of the two.
    checker.onAppend('n3', [command(2, 3, 'c')], 1);
    expect(violatedBy(() => checker.onAppend('n3', [command(1, 1, 'other')], 0))).toEqual(['log-matching']);
    expect(violatedBy(() => checker.onAppend('n3', [command(2, 2, 'b')], 0))).toEqual(['log-matching']);
  });

  test('committed entries never change', () => {
    const checker = checkerOf();
    checker.onCommit('n1', 1, command(1, 1, 'a'), noLeaders);
    checker.onCommit('n2', 1, command(1, 1, 'a'), noLeaders);
    for (const other of [command(1, 2, 'a'), command(1, 1, 'b')]) {
      expect(violatedBy(() => checker.onCommit('n3', 2, other, noLeaders))).toEqual([
        'committed-never-changes',
      ]);
    }
  });

  test('leader completeness: checked at an election, and when an earlier leader commits after it', () => {
    const checker = checkerOf();
    checker.onCommit('n1', 1, command(1, 1, 'a'), noLeaders);
    elect(checker, 'n2', 2, logOf(command(1, 1, 'a')));
    expect(violatedBy(() => elect(checker, 'n3', 3, logOf()))).toEqual(['leader-completeness']);
    const later = { node: 'n2', term: 2, log: logOf(command(1, 1, 'a')) };
    expect(violatedBy(() => checker.onCommit('n1', 1, command(2, 1, 'b'), () => [later]))).toEqual([
      'leader-completeness',
    ]);
  });

  test('a leader of an earlier term need not have entries that were committed later', () => {
    const checker = checkerOf();
    elect(checker, 'n1', 4, logOf());
    checker.onCommit('n1', 4, command(1, 2, 'a'), noLeaders);
    expect(violatedBy(() => elect(checker, 'n3', 3, logOf()))).toEqual([]);
  });

  test('state hashes are equal at equal indexes', () => {
    const checker = checkerOf();
    checker.onApplied('n1', 1, 'aa');
    checker.onApplied('n2', 1, 'aa');
    checker.onApplied('n2', 2, 'bb');
    expect(violatedBy(() => checker.onApplied('n3', 2, 'aa'))).toEqual(['equal-applied-hash']);
  });

  test('the quorums of consecutive configurations intersect', () => {
    const checker = checkerOf();
    checker.onCommit('n1', 1, configuration(1, 1, ['n1', 'n2', 'n3']), noLeaders);
    checker.onCommit('n1', 1, configuration(2, 1, ['n1', 'n2', 'n3', 'n4']), noLeaders);
    const swapped = configuration(3, 1, ['n3', 'n4', 'n5']);
    expect(violatedBy(() => checker.onCommit('n1', 1, swapped, noLeaders))).toEqual(['quorums-intersect']);
  });

  test('votes and acknowledged entries are on disk before the message is sent', () => {
    const disk = (votedFor: string | null, lastIndex: number) =>
      checkerOf({ hardState: { term: 3, votedFor }, lastIndex, holds: () => true, wipes: 0 });
    const committed = { index: 0, term: 0 };
    const vote = {
      to: 'n2',
      message: { kind: 'vote', term: 3, voterTerm: 3, pre: false, granted: true, committed },
    } as const;
    const ack = { to: 'n2', message: { kind: 'append-ack', term: 3, matched: 5 } } as const;
    const request = {
      to: 'n2',
      message: { kind: 'vote-request', term: 3, pre: false, last: committed, committed, transfer: false },
    } as const;
    disk('n2', 0).onSend('n1', vote);
    disk('n1', 0).onSend('n1', request);
    disk(null, 5).onSend('n1', ack);
    expect(violatedBy(() => disk(null, 0).onSend('n1', vote))).toEqual(['durable-before-said']);
    expect(violatedBy(() => disk('n2', 0).onSend('n1', request))).toEqual(['durable-before-said']);
    expect(violatedBy(() => disk(null, 4).onSend('n1', ack))).toEqual(['durable-before-said']);
    // Not a violation, although the acknowledged entries are not on disk. The acknowledgement is from term 2,
    // and the disk is already in term 3. The node may have stored the entries, and then truncated them for
    // the leader of term 3, all in one flush.
    disk(null, 4).onSend('n1', { to: 'n2', message: { ...ack.message, term: 2 } });
  });

  test('a leader has the votes of a quorum, in each half of a joint configuration', () => {
    const votes = (...voters: readonly string[]): SimInvariants => {
      const checker = checkerOf((node) => ({
        hardState: { term: 3, votedFor: voters.includes(node) ? 'n1' : null },
        lastIndex: 0,
        holds: () => true,
        wipes: 0,
      }));
      for (const voter of voters) if (voter !== 'n1') checker.onSend(voter, voteFor('n1', 3));
      return checker;
    };
    const joint = { voters: ['n1', 'n4', 'n5'], outgoing: ['n1', 'n2', 'n3'] };
    votes('n1', 'n2').onLeader('n1', 3, logOf(), first);
    votes('n1', 'n2', 'n4').onLeader('n1', 3, logOf(), joint);
    for (const [voters, configuration] of [
      [['n1'], first],
      [['n2'], first],
      [['n1', 'n4', 'n5'], joint],
    ] as const) {
      expect(violatedBy(() => votes(...voters).onLeader('n1', 3, logOf(), configuration))).toEqual([
        'elected-by-quorum',
      ]);
    }
  });

  test('a vote from an earlier term does not count', () => {
    const checker = checkerOf((node) => ({
      hardState: { term: 4, votedFor: node === 'n1' ? 'n1' : null },
      lastIndex: 0,
      holds: () => true,
      wipes: 0,
    }));
    checker.onSend('n2', voteFor('n1', 3));
    expect(violatedBy(() => checker.onLeader('n1', 4, logOf(), first))).toEqual(['elected-by-quorum']);
  });

  test('a node votes once per term, even across a restart, unless its disk was wiped', () => {
    let wipes = 0;
    const hardState = { term: 4, votedFor: null };
    const checker = checkerOf(() => ({ hardState, lastIndex: 0, holds: () => true, wipes }));
    checker.onSend('n2', voteFor('n1', 3));
    checker.onSend('n2', voteFor('n1', 3));
    checker.onSend('n3', voteFor('n3', 3));
    checker.onStart('n2', { term: 3, votedFor: 'n1' });
    checker.onStart('n2', { term: 4, votedFor: null });
    expect(violatedBy(() => checker.onSend('n2', voteFor('n3', 3)))).toEqual(['one-vote-a-term']);
    expect(violatedBy(() => checker.onStart('n2', { term: 3, votedFor: null }))).toEqual([
      'votes-remembered',
    ]);
    wipes = 1;
    checker.onStart('n2', { term: 3, votedFor: null });
    checker.onSend('n2', voteFor('n3', 3));
  });

  test('committed entries are on the disks of a quorum', () => {
    const heldBy = (...nodes: readonly string[]) =>
      checkerOf((node) => ({
        hardState: { term: 1, votedFor: null },
        lastIndex: 1,
        holds: () => nodes.includes(node),
        wipes: 0,
      }));
    heldBy('n2', 'n3').onCommit('n1', 1, command(1, 1, 'a'), noLeaders);
    expect(violatedBy(() => heldBy('n1').onCommit('n1', 1, command(1, 1, 'a'), noLeaders))).toEqual([
      'committed-on-quorum',
    ]);
  });
});

describe('an entry on the disks of two of the first three voters, while the configuration grows', () => {
  const grown = [
    configuration(1, 1, ['n1', 'n2', 'n3', 'n4']),
    configuration(2, 1, ['n1', 'n2', 'n3', 'n4', 'n5']),
  ];
  /**
   * Commits the given configuration entries. Then n3, whose applied index is `applied`, commits one more
   * entry, which only n1 and n2 have stored. Returns the invariants that this last commit violates.
   */
  const commit = (applied: number, ...configurations: readonly Entry[]): readonly InvariantName[] => {
    const index = configurations.length + 1;
    const checker = checkerOf((node) => ({
      hardState: { term: 1, votedFor: null },
      lastIndex: index,
      holds: (entry) => entry.index < index || ['n1', 'n2'].includes(node),
      wipes: 0,
    }));
    for (const entry of configurations) checker.onCommit('n1', 1, entry, noLeaders);
    checker.beforeApplying(applied);
    return violatedBy(() => checker.onCommit('n3', 2, command(index, 2, 'a'), noLeaders));
  };

  test.each<
    [what: string, applied: number, configurations: readonly Entry[], found: readonly InvariantName[]]
  >([
    ['is committed by a node that uses the previous configuration', 0, grown.slice(0, 1), []],
    [
      'is not committed once the node has applied the latest configuration',
      1,
      grown.slice(0, 1),
      ['committed-on-quorum'],
    ],
    ['is not committed by a node that is two configurations behind', 0, grown, ['committed-on-quorum']],
  ])('%s', (_what, applied, configurations, found) => {
    expect(commit(applied, ...configurations)).toEqual(found);
  });
});
