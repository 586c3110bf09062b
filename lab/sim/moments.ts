/**
 * Reconstructs the state of a simulated cluster at any time, by replaying events from the nearest earlier
 * checkpoint.
 */
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { DiagramMark, Moment, TimeWindow, Transmission } from '../explain/diagram/moment.ts';
import { RoleSpans } from '../explain/diagram/role-spans.ts';
import { firstIndex } from '../support/first-index.ts';
import { describeMessage } from './describe-message.ts';
import { advance, copied, firstFrame, type Frame, type MomentEvent } from './moment-frame.ts';

/** Number of events between two checkpoints. */
const checkpointInterval = 2_000;
/**
 * The longest that a message is assumed to be in flight. `between` omits messages that were sent more than
 * this long before the requested time range.
 */
const flightNsMax = 500e6;
/** How far in virtual time `next` and `previous` search for an event to step to. */
const lookAheadNs = 1e9;

export class Moments {
  readonly #events: { readonly event: MomentEvent; readonly atNs: number }[] = [];
  readonly #present: Frame;
  /** Checkpoint `i` is the state of the cluster after the first `i * checkpointInterval` events. */
  readonly #checkpoints: Frame[] = [];
  /** All messages in the order of sending. The message with id `n` is at index `n - 1`. */
  readonly #transmissions: Transmission[] = [];
  readonly #roleSpans = new RoleSpans();
  readonly #marks: DiagramMark[] = [];
  readonly #stepsToHeartbeats: boolean;

  constructor(nodes: readonly string[], { stepsToHeartbeats = false } = {}) {
    this.#stepsToHeartbeats = stepsToHeartbeats;
    this.#present = firstFrame(nodes);
  }

  take(event: MomentEvent, atNs: number): void {
    if (event.kind === 'trace') return;
    if (this.#events.length % checkpointInterval === 0) this.#checkpoints.push(copied(this.#present));
    this.#events.push({ event, atNs });
    this.#follow(event, atNs);
    advance(this.#present, event, atNs);
    const changed = event.kind === 'sent' ? event.from : 'node' in event ? event.node : '';
    const node = this.#present.nodes.get(changed);
    if (node !== undefined) this.#roleSpans.take(node.id, node, atNs);
  }

  mark(mark: DiagramMark): void {
    this.#marks.push(mark);
  }

  get marks(): readonly DiagramMark[] {
    return this.#marks;
  }

  /** The time of the last event. */
  get endNs(): number {
    return this.#events.at(-1)?.atNs ?? 0;
  }

  at(atNs: number): Moment {
    const count = firstAfter(this.#events, atNs, (event) => event.atNs);
    const frame = count === this.#events.length ? this.#present : this.#frameBefore(count);
    return {
      atNs,
      nodes: [...frame.nodes.values()],
      transmissions: [...frame.inFlightIds].flatMap((id) => this.#transmissions[id - 1] ?? []),
      cuts: frame.cuts,
    };
  }

  /** Returns the message of a transmission. */
  messageOf({ id }: Transmission): Message | undefined {
    for (const { event } of this.#events) if (event.kind === 'sent' && event.id === id) return event.message;
    return undefined;
  }

  between(fromNs: number, toNs: number): TimeWindow {
    const first = firstAfter(this.#transmissions, fromNs - flightNsMax, ({ sentNs }) => sentNs);
    const last = firstAfter(this.#transmissions, toNs, ({ sentNs }) => sentNs);
    return {
      fromNs,
      toNs,
      nodes: [...this.#present.nodes.keys()],
      roleSpans: this.#roleSpans.between(fromNs, toNs),
      transmissions: this.#transmissions.slice(first, last).filter(({ endNs = Infinity }) => endNs > fromNs),
      marks: this.#marks.filter(({ atNs }) => atNs >= fromNs && atNs <= toNs),
    };
  }

  /**
   * Returns the time of the next event that is worth stepping to (see `#notableTimes`), or undefined if there
   * is none within a second.
   */
  next(atNs: number): number | undefined {
    const later = this.#notableTimes(atNs, atNs + lookAheadNs).filter((timeNs) => timeNs > atNs);
    return later.length === 0 ? undefined : Math.min(...later);
  }

  previous(atNs: number): number | undefined {
    const earlier = this.#notableTimes(atNs - lookAheadNs, atNs).filter((timeNs) => timeNs < atNs);
    return earlier.length === 0 ? undefined : Math.max(...earlier);
  }

  /**
   * Returns the times of the events that a user can step to: role changes, marked events such as violations,
   * and the sending and arrival of messages. Heartbeats count only with `stepsToHeartbeats`.
   */
  #notableTimes(fromNs: number, toNs: number): number[] {
    const { transmissions, roleSpans, marks } = this.between(fromNs, toNs);
    return [
      ...transmissions
        .filter(({ topic }) => this.#stepsToHeartbeats || topic !== 'heartbeat')
        .flatMap(({ sentNs, endNs, delivery }) =>
          delivery === 'under way' || endNs === undefined ? [sentNs] : [sentNs, endNs],
        ),
      ...roleSpans.map((standing) => standing.fromNs),
      ...marks.map((mark) => mark.atNs),
    ];
  }

  /** Returns the state of the cluster after the first `count` events. */
  #frameBefore(count: number): Frame {
    const from = Math.floor(count / checkpointInterval);
    const frame = copied(this.#checkpoints[from] ?? this.#present);
    for (const { event, atNs } of this.#events.slice(from * checkpointInterval, count))
      advance(frame, event, atNs);
    return frame;
  }

  #follow(event: MomentEvent, atNs: number): void {
    if (event.kind === 'sent' || event.kind === 'described') {
      const { id, from, to } = event;
      const { topic, says } = event.kind === 'sent' ? describeMessage(event.message) : event;
      const inFlight = { sentNs: atNs, endNs: undefined, delivery: 'under way' } as const;
      this.#transmissions[id - 1] = { id, from, to, topic, says, ...inFlight };
    } else if (event.kind === 'due') this.#updateTransmission(event.id, { endNs: event.atNs });
    else if (event.kind === 'arrived' || event.kind === 'delivered' || event.kind === 'lost')
      this.#updateTransmission(event.id, {
        endNs: atNs,
        delivery: event.kind === 'lost' ? 'lost' : 'arrived',
      });
    else if (event.kind === 'violation') this.mark({ node: event.node, atNs, kind: 'rule' });
  }

  #updateTransmission(id: number, change: Partial<Transmission>): void {
    const passage = this.#transmissions[id - 1];
    if (passage !== undefined) this.#transmissions[id - 1] = { ...passage, ...change };
  }
}

/** Returns the index of the first item after `atNs`, by binary search. The items must be sorted by time. */
function firstAfter<T>(sorted: readonly T[], atNs: number, timeOf: (item: T) => number): number {
  return firstIndex(sorted, (item) => timeOf(item) > atNs);
}
