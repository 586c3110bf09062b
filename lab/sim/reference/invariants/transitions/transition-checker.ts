/**
 * Checks that a node reacts correctly to its inputs, one transition at a time. A transition is a batch of inputs together
 * with the resulting messages and disk writes. Checking each transition finds bugs early, before they corrupt the
 * state of the cluster. The checks follow the Raft literature, and are written independently of the Raft
 * core.
 */
import type { Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { LogIndex, NodeId } from '@raft-lab/node/core/ids.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ReportViolation } from '../../../../check/invariants/full-view/cluster-checker.ts';
import type { ShadowLog } from '../shadow-log.ts';
import { ElectionChecker } from './elections.ts';
import { FollowerChecker } from './follower.ts';
import { LeaderChecker } from './leadership.ts';
import { MembershipChecker } from './membership.ts';
import {
  changesConfiguration,
  type MessageArrival,
  type TransitionEnd,
  type Transition,
} from './transition.ts';

interface TransitionCheckerOptions {
  readonly node: NodeId;
  readonly timing: Timing;
  /**
   * A copy of the node's log. The caller must apply the node's latest writes to it before calling
   * `onEffects`.
   */
  readonly log: ShadowLog;
  /** The status of the node at startup. */
  readonly status: RaftStatus;
  /** The indexes of the configuration entries in the node's log at startup. */
  readonly configurations: readonly LogIndex[];
  /** Returns the committed configuration at an index. */
  readonly configurationAt: (index: LogIndex) => Configuration;
  readonly report: ReportViolation;
}

/** Checks the behaviour of one node between a start and the next exit. */
export class TransitionChecker {
  readonly #options: TransitionCheckerOptions;
  readonly #elections: ElectionChecker;
  readonly #follower: FollowerChecker;
  readonly #membership: MembershipChecker;
  #leader: LeaderChecker | null = null;
  #before: TransitionEnd;
  /** The inputs that the node has received since the last call to `onEffects`. */
  #inputs: Input[] = [];
  #arrival: MessageArrival | null = null;

  constructor(options: TransitionCheckerOptions) {
    const { status, timing, configurations, configurationAt } = options;
    this.#options = options;
    this.#elections = new ElectionChecker(timing, configurationAt);
    this.#follower = new FollowerChecker(status.commitIndex);
    this.#membership = new MembershipChecker(configurations);
    this.#before = { status, term: status.term };
  }

  /** Records an input. Call this before the node's Raft core processes the input. */
  onInput(input: Input): void {
    this.#inputs.push(input);
    if (input.kind === 'message') this.#arrival = this.#arrivalOf(input.from, input.message);
  }

  /**
   * Checks the messages and disk writes that the node has produced for all inputs since the previous call.
   * @param snapshotIndex the last index that the node's latest snapshot covers. This index may be before the
   * start of the log.
   */
  onEffects(effects: Effects, status: RaftStatus, snapshotIndex: LogIndex): void {
    const { node, log, timing, report } = this.#options;
    const { send, append } = effects;
    const transition: Transition = {
      report,
      node,
      log,
      before: this.#before,
      after: { status, term: append?.hardState?.term ?? this.#before.term },
      inputs: this.#inputs,
      arrival: this.#arrival,
      effects,
      outgoing: append === null || append.then.length === 0 ? send : [...send, ...append.then],
    };
    this.#inputs = [];
    this.#arrival = null;
    this.#before = transition.after;
    this.#elections.check(transition);
    this.#follower.check(transition);
    this.#membership.update(transition);
    if (status.role !== 'leader') {
      this.#leader = null;
      return;
    }
    if (this.#leader?.term === transition.after.term) this.#leader.update(transition);
    else this.#leader = new LeaderChecker(transition.after.term);
    this.#leader.check(transition, timing);
    this.#membership.check(transition, this.#leader, snapshotIndex);
    if (changesConfiguration(transition)) this.#leader.forgetRemovedPeers(status);
  }

  #arrivalOf(from: NodeId, message: Message): MessageArrival {
    const { log } = this.#options;
    const position = positionIn(message);
    return {
      from,
      message,
      last: log.last,
      localTerm: position === null ? undefined : log.termAt(position.index),
    };
  }
}

/**
 * Returns the log index and term that a message refers to: the sender's last committed entry, the entry
 * before the appended ones, or the last entry of a snapshot.
 */
function positionIn(message: Message): Position | null {
  switch (message.kind) {
    case 'vote':
    case 'vote-request':
      return message.committed;
    case 'append':
      return message.previous;
    case 'snapshot-chunk':
      return message.base;
    default:
      return null;
  }
}
