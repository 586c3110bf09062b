/**
 * One direction of a link, with its packets in flight and its active faults. Packets arrive in order unless
 * they are marked with `overtakes`.
 */
import type { Random } from '@raft-lab/workloads';
import type { LinkEffect } from '../../network/links.ts';
import type { MessageFault, RequestKind } from '../../network/proxy/messages/message-fault.ts';
import { nsPerMs, type Scheduler } from './virtual-time.ts';

/**
 * The result of sending a packet. `refused` means that the connection is closed, which the sender notices.
 * `lost` means that the packet is dropped without the sender noticing.
 */
export type SendResult = 'sent' | 'refused' | 'lost';

export interface Packet {
  readonly bytes: number;
  /** Base network delay, before link faults add to it. */
  readonly delayMs: number;
  /** Whether the packet may arrive before earlier ones. */
  readonly overtakes: boolean;
  /** Set if `message` faults can select the packet. They do so when it arrives, and may deliver it twice. */
  readonly rpc?: { readonly request: RequestKind; readonly isResponse: boolean } | undefined;
  /** Called if a `message` fault holds the packet. */
  readonly held?: (() => void) | undefined;
  readonly deliver: () => void;
  /** Called if the packet is lost after it was sent. */
  readonly lose?: () => void;
  /** Called with the arrival time once the packet is scheduled. */
  readonly due?: (atNs: number) => void;
}

type FaultOn = (rpc: NonNullable<Packet['rpc']>) => MessageFault | undefined;

/** Minimum interval between two resets of a connection, since the sender has to reconnect first. */
const redialMs = 20;

export class SimFlow {
  readonly #time: Scheduler;
  readonly #random: Random;
  readonly #faultOn: FaultOn;
  readonly #effects = new Map<string, LinkEffect[]>();
  /** The values of `#effects` as a flat list, in insertion order. */
  #active: readonly LinkEffect[] = [];
  readonly #held: Packet[] = [];
  /** Incremented whenever the connection closes. Packets that were sent on an earlier connection are lost. */
  #connection = 0;
  #lastArrivalNs = 0;
  /** With limited bandwidth, the time at which all packets sent so far will have been transmitted. */
  #busyUntilNs = 0;

  constructor(time: Scheduler, random: Random, faultOn: FaultOn) {
    this.#faultOn = faultOn;
    this.#time = time;
    this.#random = random;
  }

  impose(name: string, effect: LinkEffect): void {
    const before = this.#effects.get(name);
    if (before === undefined) this.#effects.set(name, [effect]);
    else before.push(effect);
    this.#active = [...this.#effects.values()].flat();
    if (effect.kind === 'close') this.#end();
    if (effect.kind === 'reset') this.#resetAgain(name, effect.afterMs);
  }

  /** Removes the effects imposed under `name`. Returns the number of held packets that this releases. */
  lift(name: string): number {
    this.#effects.delete(name);
    this.#active = [...this.#effects.values()].flat();
    if (this.#any('hold')) return 0;
    const held = this.#held.splice(0);
    for (const packet of held) this.#transmit(packet);
    return held.length;
  }

  /** Whether this direction of the link currently drops or holds back all packets. */
  get isCut(): boolean {
    return this.#any('close') || this.#any('black-hole') || this.#any('hold');
  }

  send(packet: Packet): SendResult {
    if (this.#any('close')) return 'refused';
    if (this.#any('black-hole')) return 'lost';
    if (this.#any('hold')) this.#held.push(packet);
    else this.#transmit(packet);
    return 'sent';
  }

  #transmit(packet: Packet): void {
    const nowNs = this.#time.nowNs();
    const leavesNs = this.#leavesAt(packet.bytes, nowNs);
    let arrivalNs = leavesNs + (packet.delayMs + this.#addedMs(packet.bytes)) * nsPerMs;
    if (!packet.overtakes) {
      arrivalNs = Math.max(arrivalNs, this.#lastArrivalNs);
      this.#lastArrivalNs = arrivalNs;
    }
    const connection = this.#connection;
    const arrival = this.#time.after(arrivalNs - nowNs, () => this.#arrive(packet, connection));
    packet.due?.(arrival.atNs);
  }

  #arrive(packet: Packet, connection: number): void {
    if (connection !== this.#connection || this.#any('black-hole')) packet.lose?.();
    else if (this.#any('hold')) this.#held.push(packet);
    else this.#deliver(packet);
  }

  #deliver(packet: Packet): void {
    const fault = packet.rpc && this.#faultOn(packet.rpc);
    if (fault?.how === 'lose') {
      packet.lose?.();
      return;
    }
    // The late message has already crossed the link, so no other fault affects it.
    fault?.onLifted(() => this.#time.after(0, packet.deliver));
    if (fault?.how === 'hold') packet.held?.();
    else packet.deliver();
  }

  #leavesAt(bytes: number, nowNs: number): number {
    let leavesNs = nowNs;
    for (const effect of this.#active) {
      if (effect.kind !== 'bandwidth') continue;
      // One kilobyte per second is one byte per millisecond.
      const takesNs = (bytes / effect.kilobytesPerSecond) * nsPerMs;
      leavesNs = Math.max(leavesNs, this.#busyUntilNs) + takesNs;
    }
    this.#busyUntilNs = leavesNs;
    return leavesNs;
  }

  #addedMs(bytes: number): number {
    let ms = 0;
    for (const effect of this.#active) {
      if (effect.kind === 'latency') {
        ms += Math.max(0, effect.latencyMs + this.#random.int(-effect.jitterMs, effect.jitterMs));
      } else if (effect.kind === 'slicer') {
        ms += (Math.ceil(bytes / effect.averageBytes) * effect.delayUs) / 1_000;
      }
    }
    return ms;
  }

  #resetAgain(name: string, afterMs: number): void {
    this.#time.after(Math.max(afterMs, redialMs) * nsPerMs, () => {
      if (this.#effects.get(name)?.some(({ kind }) => kind === 'reset') !== true) return;
      this.#end();
      this.#resetAgain(name, afterMs);
    });
  }

  #end(): void {
    this.#connection += 1;
    for (const packet of this.#held.splice(0)) packet.lose?.();
    this.#lastArrivalNs = 0;
  }

  #any(kind: LinkEffect['kind']): boolean {
    for (const effect of this.#active) if (effect.kind === kind) return true;
    return false;
  }
}
