/**
 * Judges each turn of a node by the messages that it has heard. Some rules of Raft leave a trace in a node's
 * messages and writes long before the cluster's state shows that they are broken, if it ever does. Written
 * from the literature, apart from the core that is judged.
 */
import type { Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { LogIndex, NodeId } from '@raft-lab/node/core/ids.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ReportLaw } from '../law-violation.ts';
import type { ShadowLog } from '../shadow-log.ts';
import { ChangeJudge } from './changes.ts';
import { ElectionJudge } from './elections.ts';
import { FollowerJudge } from './follower-judge.ts';
import { Leadership } from './leadership.ts';
import { reconfigures, type Arrival, type TurnEnd, type Turn } from './turn.ts';

export interface TurnJudgeOptions {
  readonly node: NodeId;
  readonly timing: Timing;
  /** The caller updates it with the effects of a turn, before that turn is judged. */
  readonly log: ShadowLog;
  /** How the node stands when its life begins. */
  readonly status: RaftStatus;
  /** The indices of the configurations in its log then. */
  readonly configurations: readonly LogIndex[];
  /** The committed configuration at an index. */
  readonly configurationAt: (index: LogIndex) => Configuration;
  readonly report: ReportLaw;
}

/** Judges one node in one life. */
export class TurnJudge {
  readonly #options: TurnJudgeOptions;
  readonly #elections: ElectionJudge;
  readonly #following: FollowerJudge;
  readonly #changes: ChangeJudge;
  #leadership: Leadership | null = null;
  #before: TurnEnd;
  /** Since the last turn. */
  #inputs: Input[] = [];
  #arrival: Arrival | null = null;

  constructor(options: TurnJudgeOptions) {
    const { status, timing, configurations, configurationAt } = options;
    this.#options = options;
    this.#elections = new ElectionJudge(timing, configurationAt);
    this.#following = new FollowerJudge(status.commitIndex);
    this.#changes = new ChangeJudge(configurations);
    this.#before = { status, term: status.term };
  }

  /** An input is about to be stepped. */
  takes(input: Input): void {
    this.#inputs.push(input);
    if (input.kind === 'message') this.#arrival = this.#hears(input.from, input.message);
  }

  /**
   * Judges the effects of all inputs since the last turn.
   * @param snapshotIndex the end of the node's latest snapshot, which may lie before the log
   */
  does(effects: Effects, status: RaftStatus, snapshotIndex: LogIndex): void {
    const { node, log, timing, report } = this.#options;
    const { send, append } = effects;
    const turn: Turn = {
      report: (broken) => report(node, broken),
      node,
      log,
      before: this.#before,
      after: { status, term: append?.hardState?.term ?? this.#before.term },
      inputs: this.#inputs,
      arrival: this.#arrival,
      effects,
      made: append === null || append.then.length === 0 ? send : [...send, ...append.then],
    };
    this.#inputs = [];
    this.#arrival = null;
    this.#before = turn.after;
    this.#elections.judge(turn);
    this.#following.judge(turn);
    this.#changes.follow(turn);
    if (status.role !== 'leader') {
      this.#leadership = null;
      return;
    }
    if (this.#leadership?.term === turn.after.term) this.#leadership.takes(turn);
    else this.#leadership = new Leadership(turn.after.term);
    this.#leadership.judge(turn, timing);
    this.#changes.judge(turn, this.#leadership, snapshotIndex);
    if (reconfigures(turn)) this.#leadership.forgetOthers(status);
  }

  #hears(from: NodeId, message: Message): Arrival {
    const { log } = this.#options;
    const place = placeOf(message);
    return { from, message, last: log.last, held: place === null ? undefined : log.termAt(place.index) };
  }
}

/** The place in the log that a message speaks of. */
function placeOf(message: Message): Position | null {
  if ('committed' in message) return message.committed;
  if ('previous' in message) return message.previous;
  return 'base' in message ? message.base : null;
}
