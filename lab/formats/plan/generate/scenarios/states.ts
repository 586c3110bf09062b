/** The states in which a fault can hit a node. */
import type { Abilities, Requirements } from './source.ts';

export interface State extends Requirements {
  /** Completes "a node that …". */
  readonly is: string;
  /** Brings the node `a` into the state, and observes that. Network faults may still be active afterwards. */
  readonly reach: string;
  /** Follows the fault, and confirms that the state had not passed. */
  readonly after?: string;
  /** Set if the state ends by itself, so that the fault must come at once. */
  readonly isBrief?: true;
  /** Set if `a` is still isolated from a working majority, so that no leader has brought it up to date. */
  readonly isIsolated?: true;
  /** Set if `a` is no voter afterwards. Another node is then made decisive. */
  readonly isNoVoter?: true;
}

const deposeWithTail = `
  let a = leader
  isolate a
  send 5 writes to a
  stop-clients
  wait a has-uncommitted within 1 timeout
  write x`;

/** A pause takes effect at once, so the requests arrive before the leader can notice and step down. */
const splitWithoutMajority = `
  let far = voters except a near
  pause far
  try write x at a near
  send 5 reads to a near
  sleep 0.4 timeouts
  isolate far
  resume
  sleep 1.6 timeouts`;

export function statesFor(nodes: number, { contract, spares }: Abilities) {
  // The lab never removes the first node of a store, so another must lead.
  const removableLeader = contract ? 'let a = leader' : 'let a = follower\nelect a';
  const newNode = spares ? 'let a = spare\nlet old = follower\nremove old' : 'let a = follower\nremove a';
  const oneMoreOrLess = spares ? 'let extra = spare\nadd extra' : 'let extra = follower\nremove extra';
  return {
    'installed-snapshot': {
      is: 'has installed a snapshot',
      // Without clients, the node takes no snapshot of its own before the fault.
      reach: `
        let a = follower
        isolate a
        fall-behind a by black-hole
        stop-clients
        heal
        wait a installs-snapshot`,
    },
    'receiving-snapshot': {
      is: 'is receiving a snapshot',
      reach: `
        let a = follower
        isolate a by close as away
        fall-behind a
        stop-clients
        inject bandwidth a kilobytesPerSecond=100
        end away
        wait traffic 30kB`,
      isBrief: true,
    },
    'took-snapshot': {
      is: 'has taken a snapshot of its whole log',
      // Only a later heartbeat may tell it that the last write is committed.
      reach: `
        let a = follower
        stop-clients
        converge
        sleep 0.5 timeouts
        snapshot a
        wait a has-snapshot within 3 timeouts`,
    },
    lagging: {
      is: 'has missed many large writes',
      // Many stores limit a message to 1 MiB. After a fresh snapshot, these few entries stay in the logs.
      reach: `
        let a = follower
        stop-clients
        converge
        snapshot all
        isolate a by close
        ${'send 24 writes of 16kB to leader\nwait responses\n'.repeat(3)}
        write x`,
      isBrief: true,
      isIsolated: true,
    },
    diverged: {
      is: 'has entries that the new leader lacks',
      reach: deposeWithTail,
      isBrief: true,
      isIsolated: true,
    },
    'missed-election': {
      is: 'has missed an election',
      reach: `
        let a = follower
        isolate a by close
        kill leader
        restart
        write x`,
      isBrief: true,
      isIsolated: true,
    },
    overwritten: {
      is: 'had its log overwritten',
      reach: `${deposeWithTail}
        heal
        converge`,
    },
    elected: {
      is: 'was just elected',
      reach: `
        let others = followers
        isolate leader
        wait others leads
        let a = leader`,
    },
    reelected: {
      is: 'leads for the second time',
      // The next leader commits the writes that this one could not acknowledge, and then overwrites them.
      reach: `
        let a = leader
        let others = followers
        cut all -> a
        try write y at a
        sleep 0.1 timeouts
        isolate a
        wait others leads
        read y
        write y
        heal
        elect a
        read y`,
    },
    'taking-over': {
      is: 'is the target of a leadership transfer',
      reach: `
        let a = follower
        delay a by 0.15 timeouts
        try transfer a
        sleep 0.15 timeouts`,
      isBrief: true,
    },
    joined: {
      is: 'has just joined',
      // Without clients, the change is in no snapshot yet. The contract forbids a node to vote before it has caught up.
      reach: `stop-clients\n${newNode}\n${contract ? 'isolate a\ntry add a\nwait changing\nsleep 1 timeout\nheal\nwait done' : 'add a'}`,
    },
    promoted: {
      is: 'was just promoted',
      reach: `${newNode}
        add-learner a
        write x
        wait a catches-up
        promote a`,
    },
    'missed-promotion': {
      is: 'has missed its promotion',
      // A node may adopt a change only when it applies the entry.
      reach: `stop-clients
        ${newNode}
        add-learner a
        write x
        wait a catches-up
        isolate a by close
        try promote a
        wait done within 3 timeouts
        write x
        sleep 0.5 timeouts`,
      isBrief: true,
      isIsolated: true,
    },
    leaving: {
      is: 'is removing itself as the leader',
      // Over slow links, it appends further entries before the change commits. Some stores remove only followers.
      reach: `${removableLeader}
        delay a by 0.1 timeouts
        try remove a
        wait changing
        ${'sleep 0.08 timeouts\nsend 2 writes to a\n'.repeat(4)}
        try wait done within 2 timeouts`,
      after: 'wait done',
      isBrief: true,
      isNoVoter: true,
    },
    'uncommitted-change': {
      is: 'has a membership change that cannot commit',
      reach: `
        let a = leader
        let old = follower
        let others = followers
        stop-clients
        isolate a
        try remove old
        wait changing
        wait a has-uncommitted within 1 timeout
        wait others leads`,
      after: 'wait done',
      isBrief: true,
      needs: ['list'],
    },
    'missed-change': {
      is: 'knows the members only from a snapshot',
      reach: `
        let a = follower
        let old = follower
        let extra = spare
        add extra
        converge
        isolate a by close
        remove old
        fall-behind a
        heal
        wait a installs-snapshot`,
    },
    learner: {
      is: 'is a learner on the side of a leader without a majority',
      reach: `
        let a = spare
        add-learner a
        write x
        wait a catches-up
        let near = minority
        ${splitWithoutMajority}`,
      isBrief: true,
      isNoVoter: true,
    },
    'even-voters': {
      is: 'leads exactly half of the voters',
      reach: `${nodes % 2 === 0 ? '' : oneMoreOrLess}
        let a = leader
        let near = minority except a
        ${splitWithoutMajority}`,
      isBrief: true,
    },
  } as const satisfies Record<string, State>;
}

export type StateName = keyof ReturnType<typeof statesFor>;
