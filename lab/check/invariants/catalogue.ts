/**
 * The rules of Raft with their sources, in words for programmers of a node. "Raft" is the extended paper,
 * "thesis" Ongaro's; rules that neither has come from his mailing list, from the library etcd/raft, or from
 * this project's own pages. Causes stand before their consequences.
 */
interface RaftRule {
  /** The rule as an instruction, in one sentence. */
  readonly says: string;
  readonly source: string;
  /** Public issues where it was broken, for a rule that no question is about. See lab/conformance/report/bug-reports.ts. */
  readonly reports?: readonly string[];
}

const rule = (source: string, says: string, reports?: readonly string[]): RaftRule => ({
  ...{ source, says },
  ...(reports && { reports }),
});

export const raftRules = {
  // State that survives a restart.
  'term-remembered': rule('Raft, figure 2', 'Have your term on disk before you act in it.'),
  'votes-remembered': rule('Raft, figure 2', 'Have your vote on disk before you give it.'),
  'log-remembered': rule('Raft, figure 2', 'Have entries on disk before you acknowledge them.'),
  'snapshot-remembered': rule(
    'Raft §7',
    'Have a snapshot on disk before you delete the entries that it stands for.',
  ),
  'durable-before-said': rule('Raft, figure 2', 'Promise nothing that is not on your disk yet.'),
  // Elections.
  'terms-grow': rule('Raft §5.1', 'Never go back to an earlier term.'),
  'earlier-terms-ignored': rule('Raft §5.1', 'Ignore what a message of an earlier term asks for.'),
  'one-vote-a-term': rule('Raft §5.2', 'Give one vote a term.'),
  'vote-repeated': rule(
    'Raft, figure 2',
    'Give a candidate its vote again if it asks again in the same term.',
  ),
  'votes-for-newer-logs': rule(
    'Raft §5.4.1',
    'Vote for a log that is at least as up to date as your own, and for no other.',
  ),
  'votes-answered': rule('thesis §4.1', 'Answer whoever asks for your vote, voter or not.'),
  'leader-defended': rule('Raft §6', 'Ignore elections while you hear your leader.'),
  'removed-ignored': rule('thesis §4.2.3', 'Ignore elections that removed nodes call.'),
  'voters-campaign': rule('Raft §5.2', 'Call an election when you have heard no leader for a time-out.'),
  'time-outs-drawn': rule('Raft §5.2', 'Draw a new time-out for each election.'),
  'no-campaign-while-installing': rule(
    'etcd/raft, promotable',
    'Call no election while a snapshot replaces your log.',
  ),
  'candidates-follow': rule('Raft §5.2', 'Follow the leader of your term, also as a candidate.'),
  'tells-its-log': rule('Raft §5.4.1', 'Tell in a request for votes how your log ends.'),
  'elected-by-quorum': rule('Raft §5.2', 'Lead with the votes of a majority, given to you in this term.'),
  'one-leader-a-term': rule('Raft §5.2', 'There is one leader a term.'),
  'steps-down': rule('Raft §5.1', 'Lead no more when you hear of a higher term.'),
  'learns-from-votes': rule('etcd#12359', 'Take from a vote what is committed.'),
  'leader-has-quorum': rule('thesis §6.2', 'Lead on only while a majority answers you.'),
  // Replication.
  'retries-calls': rule('Raft §5.1', 'Repeat a call that nobody has answered.'),
  'entries-keep-term': rule('Raft §5.4.2', 'Send an entry with the term in which it was made.'),
  'takes-entries': rule('Raft §5.3', 'Append and acknowledge what the leader of your term sends you.'),
  'agrees-before-appending': rule(
    'Raft §5.3',
    'Append only what follows on an entry that you have, with the term that the leader names.',
  ),
  'leader-appends-only': rule('Raft §5.3', 'A leader deletes nothing from its own log.'),
  'truncates-conflicts-only': rule('Raft §5.3', 'Delete entries only where yours differ from the leader’s.'),
  'log-matching': rule('Raft §5.3', 'One place and one term name one entry, and one log before it.'),
  'acknowledges-the-leaders': rule(
    'Raft §5.3',
    'Acknowledge what you have of this leader’s log, and nothing else that yours may hold.',
  ),
  'goes-back-to-agreement': rule(
    'Raft §5.3',
    'Send a follower that refuses entries earlier ones, until its log agrees with yours.',
  ),
  'commits-own-term': rule(
    'Raft §5.4.2',
    'Count copies only of entries of your own term; earlier ones are committed with them.',
  ),
  'committed-on-quorum': rule('Raft §5.3', 'Commit what a majority has acknowledged in your term.'),
  'answered-when-committed': rule('Raft §5.3', 'Answer a write when it is committed, not before.'),
  'commits-what-quorum-holds': rule('Raft §5.3', 'Commit an entry as soon as a majority has it.'),
  'commit-as-acknowledged': rule(
    'etcd/raft, sendHeartbeat',
    'Tell a follower that entries are committed only as far as it has them.',
  ),
  'tells-commits': rule('Raft §5.3', 'Tell your followers what is committed.'),
  'dials-again': rule('contract, peers', 'Dial a peer again whose connection broke.'),
  'follower-commit': rule('Raft, figure 2', 'Commit as a follower only what you have from this leader.'),
  'leader-completeness': rule('Raft §5.4', 'Whatever is committed is in the log of every later leader.'),
  'committed-never-changes': rule(
    'Raft §5.4',
    'An entry that is committed stays, and is the same everywhere.',
  ),
  // The state machine and its clients.
  'applied-in-order': rule('Raft, figure 2', 'Apply committed entries in order, each of them once.'),
  'equal-applied-hash': rule('Raft §5.4.3', 'Nodes that applied the same entries have the same state.'),
  'retries-once': rule(
    'thesis §6.3',
    'Remember what you answered: a command that is sent again takes effect once.',
  ),
  'no-means-never': rule('docs/contract.md', 'Say no only to a write that is in no log.'),
  'clients-answered': rule(
    'docs/contract.md',
    'Answer a client when you know what became of its request, also if you lead no more.',
    ['allengeorge/libraft#5, 2013', 'etcd-io/etcd#5214, 2016', 'camunda/camunda#42720, 2025'],
  ),
  'leader-serves': rule('Raft §8', 'A leader takes commands.'),
  'reads-need-round': rule(
    'thesis §6.4',
    'Before you answer a read, hear from a majority that you still lead.',
  ),
  'reads-need-own-term': rule('thesis §6.4', 'Answer no read before an entry of your own term is committed.'),
  'reads-wait-for-applying': rule(
    'thesis §6.4',
    'Answer a read when you have applied what was committed when it was asked.',
  ),
  // Snapshots.
  'snapshots-are-whole': rule(
    'Raft §7',
    'Put into a snapshot all that its entries did, and install all of it: values, answers to clients, and the configuration.',
  ),
  'snapshot-sent': rule(
    'Raft §7',
    'Send a snapshot to a follower that lacks entries which you have discarded.',
  ),
  'installs-news': rule('Raft §7', 'Install a snapshot only where it is ahead of what you have.'),
  'installs-own': rule('etcd/raft, restore', 'Install only a snapshot whose configuration has you.'),
  // Changes of the configuration and of the leader.
  'waits-to-be-added': rule('contract, start', 'Wait until you are added if you begin without voters.'),
  'latest-configuration': rule('Raft §6', 'Go by the latest configuration in your log, committed or not.'),
  'changes-need-own-term': rule(
    'Ongaro, raft-dev 2015',
    'Change the configuration only after an entry of your own term is committed.',
  ),
  'one-change-at-a-time': rule('thesis §4.1', 'Begin a change when the one before it is committed.'),
  'promotes-caught-up': rule('thesis §4.2.1', 'Let a new voter catch up before it votes.'),
  'quorums-intersect': rule(
    'Raft §6',
    'Change one voter at a time, or several by way of a joint configuration.',
  ),
  'joint-ends': rule('Raft §6', 'Leave a joint configuration as soon as it is committed.'),
  'removed-leader-leaves': rule('Raft §6', 'A leader that was removed leads no more.'),
  'farewell-said': rule('docs/raft.md', 'Tell a removed node of its removal.'),
  'done-when-said': rule(
    'docs/contract.md',
    'Tell an operator that something is done when it is, and not before.',
    ['RedisLabs/redisraft#265, 2022', 'nats-io/nats-server#7561, 2025'],
  ),
  'transfer-starts-election': rule('thesis §3.10', 'Call an election at once when you are told to lead.'),
  'transfer-to-voter': rule('thesis §3.10', 'Hand over only to a voter.'),
  'transfer-to-whole-log': rule('thesis §3.10', 'Hand over only to a node that has your whole log.'),
} as const satisfies Readonly<Record<string, RaftRule>>;

export type RaftRuleName = keyof typeof raftRules;

/** In the order of cause and consequence. */
export const raftRuleNames = Object.keys(raftRules) as readonly RaftRuleName[];

/** The rule with its source, as a sentence. */
export function describeRule(name: RaftRuleName): string {
  const { says, source } = raftRules[name];
  return `${says.slice(0, -1)} (${source}).`;
}
