import type { Socket } from 'node:net';
import { Gate } from './connection-hold.ts';
import { DelayingStage } from './delaying-stage.ts';
import type { InterceptorOptions } from './messages/interceptor.ts';
import type { Outlet, ToxicStage } from './toxic-stage.ts';
import type { Toxic } from './toxic.ts';

/**
 * While the toxics of one direction buffer more than this, the proxy stops reading from the sender. The
 * sender sees backpressure, as from a slow receiver.
 */
const bufferedBytesMax = 4 * 1024 * 1024;

/**
 * One direction of one connection. The bytes from `source` pass through each toxic in order, and are then
 * written to `destination`.
 */
export class ToxicChain {
  readonly gate: Gate;
  readonly #source: Socket;
  readonly #destination: Socket;
  /** Closes the whole connection immediately with a TCP reset. */
  readonly #reset: () => void;
  /**
   * Where the bytes from the source go first: to the message interceptor if there is one, otherwise to the
   * toxics.
   */
  readonly #inlet: Outlet;
  #stages: { readonly toxic: Toxic; readonly stage: ToxicStage }[] = [];
  #bufferedBytes = 0;
  #isDestinationFull = false;
  #hasSourceEnded = false;
  #hasEnded = false;

  /** @param createInterceptor creates the interceptor for this direction */
  constructor(
    source: Socket,
    destination: Socket,
    reset: () => void,
    createInterceptor?: (place: Pick<InterceptorOptions, 'next' | 'isLost' | 'addBuffered'>) => Outlet,
  ) {
    this.#source = source;
    this.#destination = destination;
    this.#reset = reset;
    this.gate = new Gate(this.#toDestination, this.#addBuffered, () => {
      // A socket that is already closing cannot be reset.
      if (source.writable) source.resetAndDestroy();
    });
    const next: Outlet = {
      write: (bytes) => this.#outletAt(0).write(bytes),
      end: () => this.#outletAt(0).end(),
    };
    const isLost = (): boolean => losing.has(this.#stages[0]?.toxic.type);
    this.#inlet = createInterceptor?.({ next, isLost, addBuffered: this.#addBuffered }) ?? next;
    destination.on('drain', () => {
      this.#isDestinationFull = false;
      this.#throttle();
    });
    source.on('data', (bytes: Buffer) => this.#inlet.write(bytes));
    // If the source connection breaks, the bytes already read from it are still delivered, as after a normal
    // close.
    for (const event of ['end', 'close'] as const) source.on(event, () => this.#end());
  }

  add(toxic: Toxic): void {
    const next = (): Outlet => this.#outletAt(this.#stages.findIndex((entry) => entry.stage === stage) + 1);
    const stage = this.#stageOf(toxic, { write: (bytes) => next().write(bytes), end: () => next().end() });
    this.#stages.push({ toxic, stage });
  }

  update(toxic: Toxic): void {
    this.#stages.find((entry) => entry.toxic === toxic)?.stage.update();
  }

  remove(toxic: Toxic): void {
    const leaving = this.#stages.find((entry) => entry.toxic === toxic);
    leaving?.stage.release();
    this.#stages = this.#stages.filter((entry) => entry !== leaving);
  }

  dispose(): void {
    this.#hasEnded = true;
    for (const { stage } of this.#stages.splice(0)) stage.dispose();
  }

  #stageOf(toxic: Toxic, next: Outlet): ToxicStage {
    const nothing = (): void => undefined;
    const end = (): void => next.end();
    switch (toxic.type) {
      case 'latency':
      case 'bandwidth':
      case 'slicer':
        return new DelayingStage(toxic, next, this.#addBuffered);
      case 'timeout':
        return { write: nothing, end, update: nothing, release: end, dispose: nothing };
      case 'reset_peer':
        return { write: this.#reset, end: this.#reset, update: nothing, release: nothing, dispose: nothing };
    }
  }

  #outletAt(place: number): Outlet {
    return this.#stages[place]?.stage ?? this.gate;
  }

  /** Adjusts the count of buffered bytes. The argument is negative when bytes are released. */
  readonly #addBuffered = (bytes: number): void => {
    this.#bufferedBytes += bytes;
    this.#throttle();
  };

  readonly #toDestination: Outlet = {
    write: (bytes) => {
      if (this.#hasEnded || this.#destination.destroyed) return;
      this.#isDestinationFull = !this.#destination.write(bytes);
      if (this.#isDestinationFull) this.#throttle();
    },
    end: () => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      this.#destination.destroySoon();
    },
  };

  #end(): void {
    if (this.#hasSourceEnded) return;
    this.#hasSourceEnded = true;
    this.#inlet.end();
  }

  #throttle(): void {
    if (this.#isDestinationFull || this.#bufferedBytes >= bufferedBytesMax) this.#source.pause();
    else if (this.#source.isPaused()) this.#source.resume();
  }
}

/** The toxic types that drop all bytes. */
const losing: ReadonlySet<Toxic['type'] | undefined> = new Set(['timeout', 'reset_peer'] as const);
