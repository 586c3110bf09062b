/**
 * The reason why a mutant is not caught in virtual time, by its name: its mistake makes no difference there,
 * or hardly ever. A mutant that is neither caught nor named here fails the bank. Each of these is seen at
 * work in a scene of the core's own (`node/core/rules.test.ts`).
 */
export const outOfReach: Readonly<Record<string, string>> = {
  'validates-nothing':
    'while one change is made at a time, whatever is proposed may follow on what is in force when it is committed',
  'commits-across-terms':
    'a leader has to lose an entry with its power, lead again, and be asked for a read by the one follower that kept the entry and has heard of no new term: a few runs in a thousand see it',
};

/**
 * Mutants that nobody can notice from outside, by name, with the reason: their mistake breaks no promise of
 * the contract, or only in a world that real nodes do not live in. The laws of the simulator see them.
 */
export const unseenBy: Readonly<Record<string, string>> = {
  'is-disturbed': 'an election that was not needed costs some milliseconds, and the contract forbids none',
  'leads-alone':
    'a leader that no quorum answers commits nothing and answers no read, whatever it takes itself for',
  'learns-nothing-from-votes':
    'what is committed is learned from the next leader all the same, one message later',
  'campaigns-while-installing': 'it asks for votes that its log does not earn, and installs what it was sent',
  'heeds-removed':
    'the log of a removed node ends before its removal, so that no majority votes for it; an election that fails costs some milliseconds',
  'hands-over-to-removed': 'the removed node asks for votes and gets none, so that only the transfer fails',
  'commits-beyond-what-it-knows':
    'an append brings the leader’s log to its end, so that nothing of another leader is left behind it',
  'votes-as-voter-only': 'a voter that does not know yet that it is one learns it from the next message',
  'says-no-farewell': 'a removed node that is told nothing calls elections, which the others ignore',
  'hands-over-to-laggards': 'the successor asks for votes and gets none, so that only the transfer fails',
  'validates-nothing':
    'while one change is made at a time, whatever is proposed may follow on what is in force when it is committed',
  'commits-earlier-terms':
    'an entry of the leader’s own term is on its way together with the earlier ones, and commits them in the same moment',
  'takes-chunks-in-any-order': 'the snapshot of a few registers is a single chunk',
  'installs-snapshots-of-others':
    'a node that is about to be added takes a snapshot early that it needs anyway',
};
