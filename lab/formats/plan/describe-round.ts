/** What the rounds of a default run do, for someone who watches the run. */
const descriptions: Readonly<Partial<Record<string, string>>> = {
  'isolated-leader': 'a leader is replaced without knowing it',
  duplicates: 'requests and messages arrive twice',
  'minority-write': 'a leader without a majority gets writes',
  'single-voter': 'candidates reach only one voter',
  'restarted-voter': 'a node loses power just after voting',
  'leader-loses-power': 'the leader loses power before it has flushed',
  'restart-all': 'all nodes crash at once',
  'partition-during-snapshot-install': 'the network splits while a snapshot is sent',
  'reelected-leader': 'a former leader is elected again',
  'staggered-kills': 'the nodes crash one after another',
  'votes-of-several-terms': 'votes of earlier elections arrive late',
  'elections-on-stalled-disks': 'disks stall during an election',
  'read-before-commit': 'a new leader gets reads before it can commit',
  'concurrent-candidates': 'several nodes run for leader at once',
  'late-requests': 'requests arrive after their retries',
  'asymmetric-partition': 'the leader can send, but not receive',
  bridge: 'the leader loses contact with one follower',
  'failing-disks': 'the disks reject writes',
  'change-before-commit': 'a new leader is asked to change the members',
  'partition-during-membership-change': 'the members change while a minority is cut off',
  'snapshot-after-change': 'a node learns the new members from a snapshot',
  'split-while-joint': 'the old and the new members are separated',
  'split-entering-joint': 'the network splits as the members begin to change',
  'inherited-change': 'the leader is replaced while the members change',
  'outgoing-voters-ahead': 'only departing members have the latest entry',
};

/** A repeated round has a number after its name. A user's own round is described by its name. */
export function describeRound(name: string): string {
  return descriptions[name.replace(/-\d+$/, '')] ?? name;
}
