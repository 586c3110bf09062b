/**
 * The Raft rules, worded for the authors of nodes. In `source`, "Raft" is the extended paper and "thesis" is
 * Ongaro's dissertation. The remaining rules come from the raft-dev mailing list, from etcd/raft, or from the
 * docs of this project. The order of the rules matters: the diagnosis assumes that causes are listed before
 * their consequences.
 */
interface RaftRule {
  /** The rule in one sentence. */
  readonly says: string;
  readonly source: string;
  /**
   * Public bug reports about violations of this rule. Only set for a rule that has no test case of its own.
   * See lab/conformance/report/bug-reports.ts.
   */
  readonly reports?: readonly string[];
}

const rule = (source: string, says: string, reports?: readonly string[]): RaftRule => ({
  source,
  says,
  ...(reports && { reports }),
});

export const raftRules = {
  // State that survives a restart.
  'term-remembered': rule('Raft, figure 2', 'A node persists its current term before it acts in that term.'),
  'votes-remembered': rule('Raft, figure 2', 'A node persists its vote before it grants that vote.'),
  'log-remembered': rule('Raft, figure 2', 'A node persists log entries before it acknowledges them.'),
  'snapshot-remembered': rule(
    'Raft §7',
    'A node persists a snapshot before it discards the log entries that the snapshot covers.',
  ),
  'durable-before-said': rule(
    'Raft, figure 2',
    'A node updates its persistent state on disk before it sends a message that depends on that state.',
  ),
  'crash-consistency': rule(
    'Raft, figure 2',
    'A node restarts with everything that it has acknowledged, whichever write or flush a crash or a disk error interrupts.',
  ),
  // Elections.
  'terms-grow': rule('Raft §5.1', 'A node’s current term never decreases.'),
  'earlier-terms-ignored': rule(
    'Raft §5.1',
    'A node never acts on a message from a term earlier than its current term.',
  ),
  'one-vote-a-term': rule('Raft §5.2', 'A node votes for at most one candidate in each term.'),
  'vote-repeated': rule(
    'Raft, figure 2',
    'A node grants its vote again if the candidate that it voted for repeats the request in the same term.',
  ),
  'votes-for-newer-logs': rule(
    'Raft §5.4.1',
    'A candidate’s log is good enough for a vote if, and only if, it is at least as up to date as the voter’s log.',
  ),
  'votes-answered': rule(
    'thesis §4.1',
    'A node responds to RequestVote even if the candidate is not a voter in the node’s configuration.',
  ),
  'leader-defended': rule(
    'Raft §6',
    'A node ignores RequestVote while it is in contact with a current leader.',
  ),
  'removed-ignored': rule(
    'thesis §4.2.3',
    'A node ignores RequestVote from a node that was removed from the cluster.',
  ),
  'voters-campaign': rule(
    'Raft §5.2',
    'A voter starts an election when it has had no contact with a leader for an election timeout.',
  ),
  'election-timer-reset': rule(
    'Raft §5.2',
    'A follower starts no election while it receives AppendEntries from the current leader.',
  ),
  'time-outs-drawn': rule('Raft §5.2', 'A node chooses a new randomized election timeout for each election.'),
  'no-campaign-while-installing': rule(
    'etcd/raft, promotable',
    'A node starts no election while it is installing a snapshot.',
  ),
  'candidates-follow': rule(
    'Raft §5.2',
    'A candidate becomes a follower when it receives AppendEntries from the leader of its term.',
  ),
  'tells-its-log': rule(
    'Raft §5.4.1',
    'A candidate sends the index and term of its last log entry in RequestVote.',
  ),
  'elected-by-quorum': rule(
    'Raft §5.2',
    'A candidate becomes leader only with votes from a majority in its current term.',
  ),
  'one-leader-a-term': rule('Raft §5.2', 'At most one leader is elected in each term.'),
  'steps-down': rule('Raft §5.1', 'A leader steps down when it sees a higher term.'),
  'learns-from-votes': rule(
    'etcd#12359',
    'Vote messages carry the sender’s commit index, and a receiver that has the same entry commits up to that index.',
  ),
  'leader-has-quorum': rule('thesis §6.2', 'A leader steps down when a majority no longer responds to it.'),
  // Replication.
  'retries-calls': rule('Raft §5.1', 'A node retries an RPC that gets no response.'),
  'entries-keep-term': rule(
    'Raft §5.4.2',
    'A log entry keeps the term in which it was created, and no leader of an earlier term sends it.',
  ),
  'takes-entries': rule(
    'Raft §5.3',
    'A follower appends and acknowledges the entries that the leader of its term sends.',
  ),
  'agrees-before-appending': rule(
    'Raft §5.3',
    'A follower appends entries only if its log has an entry at prevLogIndex whose term is prevLogTerm.',
  ),
  'leader-appends-only': rule('Raft §5.3', 'A leader never overwrites or deletes entries in its own log.'),
  'truncates-conflicts-only': rule(
    'Raft §5.3',
    'A follower truncates its log only at the first entry that conflicts with the leader’s log.',
  ),
  'log-matching': rule(
    'Raft §5.3',
    'If two logs have an entry with the same index and term, they are identical up to that index.',
  ),
  'acknowledges-the-leaders': rule(
    'Raft §5.3',
    'A follower acknowledges only entries that are known to match the current leader’s log.',
  ),
  'goes-back-to-agreement': rule(
    'Raft §5.3',
    'When a follower rejects AppendEntries, the leader retries with earlier entries until the two logs match.',
  ),
  'followers-catch-up': rule(
    'Raft §5.3',
    'A leader keeps sending entries to a follower until that follower has its whole log.',
  ),
  'commits-own-term': rule(
    'Raft §5.4.2',
    'A leader never commits an entry from an earlier term by counting replicas.',
  ),
  'committed-on-quorum': rule(
    'Raft §5.3',
    'A leader commits an entry only after a majority has acknowledged it in the leader’s term.',
  ),
  'answered-when-committed': rule(
    'Raft §5.3',
    'A node reports a write as successful only after its entry is committed.',
  ),
  'commits-what-quorum-holds': rule(
    'Raft §5.3',
    'A leader commits an entry of its own term as soon as a majority has it.',
  ),
  'commit-as-acknowledged': rule(
    'etcd/raft, sendHeartbeat',
    'The commit index in a heartbeat never exceeds the last entry that the follower has acknowledged.',
  ),
  'tells-commits': rule('Raft §5.3', 'A leader sends its commit index to its followers.'),
  'dials-again': rule('contract, peers', 'A node reconnects to a peer after their connection breaks.'),
  'follower-commit': rule(
    'Raft, figure 2',
    'A follower commits only entries that the leader has committed and that are known to match the leader’s log.',
  ),
  'leader-completeness': rule(
    'Raft §5.4',
    'A committed entry is in the log of the leader of every later term.',
  ),
  'committed-never-changes': rule(
    'Raft §5.4',
    'A committed entry is never deleted or replaced, and is the same on every node.',
  ),
  // The state machine and its clients.
  'applied-in-order': rule(
    'Raft, figure 2',
    'A node applies committed entries in log order, each exactly once.',
  ),
  'equal-applied-hash': rule('Raft §5.4.3', 'Nodes that have applied the same entries have the same state.'),
  'retries-once': rule(
    'thesis §6.3',
    'A command that a client retries takes effect only once, and gets the same response as the first time.',
  ),
  'no-means-never': rule(
    'docs/contract.md',
    'A node reports a write as failed only if that write can never be committed.',
  ),
  'clients-answered': rule(
    'docs/contract.md',
    'Once a node knows the outcome of a request, it responds to the client, even if the node is no longer the leader.',
    ['allengeorge/libraft#5, 2013', 'etcd-io/etcd#5214, 2016', 'camunda/camunda#42720, 2025'],
  ),
  'leader-serves': rule(
    'Raft §8',
    'A node that wins an election sends heartbeats, and accepts commands from clients.',
  ),
  'reads-need-round': rule(
    'thesis §6.4',
    'Before it serves a read, a leader confirms with a majority that it is still the leader.',
  ),
  'reads-need-own-term': rule(
    'thesis §6.4',
    'A leader serves no read until it has committed an entry of its own term.',
  ),
  'reads-wait-for-applying': rule(
    'thesis §6.4',
    'A node serves a read only after it has applied every entry that was committed when the read arrived.',
  ),
  // Snapshots.
  'snapshots-are-whole': rule(
    'Raft §7',
    'A snapshot stores and restores the complete state: the key-value data, the client sessions and the configuration.',
  ),
  'snapshot-sent': rule(
    'Raft §7',
    'A leader sends a snapshot to a follower that needs entries which the leader has discarded.',
  ),
  'installs-news': rule(
    'Raft §7',
    'A snapshot replaces the whole log of a follower if the two conflict, and never rolls back a log or state that is ahead of it.',
  ),
  'installs-own': rule(
    'etcd/raft, restore',
    'A node installs a snapshot only if the configuration in the snapshot includes that node.',
  ),
  // Membership changes and leadership transfer.
  'waits-to-be-added': rule(
    'contract, start',
    'A node that starts without voters waits until a leader adds it to the cluster.',
  ),
  'latest-configuration': rule(
    'Raft §6',
    'A node uses the latest configuration in its log, whether or not that entry is committed.',
  ),
  'changes-need-own-term': rule(
    'Ongaro, raft-dev 2015',
    'A leader changes the configuration only after it has committed an entry of its own term.',
  ),
  'one-change-at-a-time': rule(
    'thesis §4.1',
    'A leader starts a configuration change only after the previous one is committed.',
  ),
  'promotes-caught-up': rule(
    'thesis §4.2.1',
    'A new node catches up with the leader’s log before it becomes a voter.',
  ),
  'quorums-intersect': rule(
    'Raft §6',
    'A configuration change either adds or removes a single voter, or goes through a joint configuration.',
  ),
  'joint-ends': rule(
    'Raft §6',
    'A leader leaves a joint configuration as soon as that configuration is committed.',
  ),
  'removed-leader-leaves': rule(
    'Raft §6',
    'A leader steps down once the configuration that removes it is committed.',
  ),
  'farewell-said': rule('docs/raft.md', 'A leader notifies a removed node of its removal.'),
  'done-when-said': rule(
    'docs/contract.md',
    'A node reports a membership change or leadership transfer as successful only after it has taken effect.',
    ['RedisLabs/redisraft#265, 2022', 'nats-io/nats-server#7561, 2025'],
  ),
  'transfer-starts-election': rule(
    'thesis §3.10',
    'A node starts an election immediately when it receives TimeoutNow.',
  ),
  'transfer-to-voter': rule('thesis §3.10', 'A leader transfers its leadership only to a voter.'),
  'transfer-to-whole-log': rule(
    'thesis §3.10',
    'A leader transfers leadership only to a node that has all of the leader’s entries.',
  ),
} as const satisfies Readonly<Record<string, RaftRule>>;

export type RaftRuleName = keyof typeof raftRules;

/** The names of all rules. If violating rule A can lead to violating rule B, then A is listed before B. */
export const raftRuleNames = Object.keys(raftRules) as readonly RaftRuleName[];

/** Returns the rule as a sentence that ends with its source. */
export function describeRule(name: RaftRuleName): string {
  const { says, source } = raftRules[name];
  return `${says.slice(0, -1)} (${source}).`;
}
