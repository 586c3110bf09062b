const needsMoreData = 'it needs more data than the two to five short registers of these runs';
const needsUnusualData = 'these runs have only plain keys and values';

/**
 * Mutants that the simulator never or rarely catches, with the reason. `make sim-mutants` fails if it misses a
 * mutant that is not listed here. Each listed mutant is covered by a scripted test in
 * `node/core/rules.test.ts` or `node/mutants/retention.test.ts`.
 */
export const outOfReach: Readonly<Record<string, string>> = {
  'validates-nothing':
    'with one membership change at a time, every proposed configuration is still a valid successor of the active one when it commits',
  'commits-across-terms':
    'a leader must lose an entry in a power cut, be elected again, and get a read request from the only follower that has the entry and has not seen the new term; this happens in a few runs per thousand',
  'overflows-compaction': needsMoreData,
  'distrusts-records': needsMoreData,
  'confuses-keys': needsMoreData,
  'frees-batches-early': needsMoreData,
  'installs-blanks': needsMoreData,
  'omits-empty-values': 'these runs overwrite an empty value within milliseconds',
  'saves-only-ascii': needsUnusualData,
  'lowercases-keys': needsUnusualData,
  'trims-logged-values': needsUnusualData,
  'freezes-cold-keys': needsMoreData,
  'evicts-old-keys': needsMoreData,
};

/**
 * Mutants that a black-box test cannot detect, each with the reason. Some of these bugs never affect clients.
 * The others affect clients only under conditions that a test of real nodes does not produce. The simulator
 * can still detect these bugs, because it inspects the nodes' internal state.
 */
export const unobservableMutants: Readonly<Record<string, string>> = {
  'is-disturbed': 'an unnecessary election costs a few milliseconds, and the contract does not forbid it',
  'leads-alone':
    'a leader without a quorum can neither commit nor serve reads, even if it does not step down',
  'learns-nothing-from-votes':
    'the node still learns the commit index from the next leader, one message later',
  'campaigns-while-installing': 'its log is too old to win votes, and it still installs the snapshot',
  'heeds-removed':
    'the log of a removed node ends before its removal, so no majority votes for it; a failed election costs a few milliseconds',
  'hands-over-to-removed': 'the removed node gets no votes, so only the leadership transfer fails',
  'commits-beyond-what-it-knows':
    'each append reaches the end of the leader’s log, so no entry of another leader remains after it',

  'says-no-farewell':
    'a node that is not notified of its removal starts elections, which the other nodes ignore',
  'hands-over-to-laggards': 'the lagging target gets no votes, so only the leadership transfer fails',
  'validates-nothing':
    'with one membership change at a time, every proposed configuration is still a valid successor of the active one when it commits',

  'takes-chunks-in-any-order': 'the leader sends the next chunk only after the previous one is acknowledged',
  'installs-snapshots-of-others':
    'the node is about to be added and needs the snapshot anyway; it merely installs the snapshot early',
};
