import type { Socket } from 'node:net';
import { DelayingStage } from './delaying-stage.ts';
import type { EarOptions } from './messages/striking-ear.ts';
import type { Outlet, ToxicStage } from './toxic-stage.ts';
import type { Toxic } from './toxic.ts';

/**
 * While the stages of a chain keep more than this, its source is not read: the sender feels it as it
 * would feel a slow receiver.
 */
const keptBytesMax = 4 * 1024 * 1024;

/**
 * One direction of one connection: sends the bytes from `source` through a stage for each toxic to
 * `destination`.
 */
export class ToxicChain {
  readonly #source: Socket;
  readonly #destination: Socket;
  /** Ends the whole connection at once, with a TCP reset. */
  readonly #reset: () => void;
  /** Before the toxics: an ear, or the first of them. */
  readonly #entrance: Outlet;
  #stages: { readonly toxic: Toxic; readonly stage: ToxicStage }[] = [];
  #keptBytes = 0;
  #isDestinationFull = false;
  #hasSourceEnded = false;
  #hasEnded = false;

  /** @param earOn makes an ear for the messages in this direction */
  constructor(
    source: Socket,
    destination: Socket,
    reset: () => void,
    earOn?: (place: Pick<EarOptions, 'next' | 'isLost' | 'keep'>) => Outlet,
  ) {
    this.#source = source;
    this.#destination = destination;
    this.#reset = reset;
    const next: Outlet = {
      write: (bytes) => this.#outletAt(0).write(bytes),
      end: () => this.#outletAt(0).end(),
    };
    const isLost = (): boolean => losing.has(this.#stages[0]?.toxic.type);
    this.#entrance = earOn?.({ next, isLost, keep: this.#keep }) ?? next;
    destination.on('drain', () => {
      this.#isDestinationFull = false;
      this.#throttle();
    });
    source.on('data', (bytes: Buffer) => this.#entrance.write(bytes));
    // If a source breaks, its earlier bytes are still delivered, as if it had closed.
    for (const event of ['end', 'close'] as const) source.on(event, () => this.#end());
  }

  add(toxic: Toxic): void {
    const next = (): Outlet => this.#outletAt(this.#stages.findIndex((one) => one.stage === stage) + 1);
    const stage = this.#stageOf(toxic, { write: (bytes) => next().write(bytes), end: () => next().end() });
    this.#stages.push({ toxic, stage });
  }

  update(toxic: Toxic): void {
    this.#stages.find((one) => one.toxic === toxic)?.stage.update();
  }

  remove(toxic: Toxic): void {
    const leaving = this.#stages.find((one) => one.toxic === toxic);
    leaving?.stage.release();
    this.#stages = this.#stages.filter((one) => one !== leaving);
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
        return new DelayingStage(toxic, next, this.#keep);
      case 'timeout':
        return { write: nothing, end, update: nothing, release: end, dispose: nothing };
      case 'reset_peer':
        return { write: this.#reset, end: this.#reset, update: nothing, release: nothing, dispose: nothing };
    }
  }

  #outletAt(place: number): Outlet {
    return this.#stages[place]?.stage ?? this.#toDestination;
  }

  /** Counts bytes that are kept back, and with a negative number those that no longer are. */
  readonly #keep = (bytes: number): void => {
    this.#keptBytes += bytes;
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
    this.#entrance.end();
  }

  #throttle(): void {
    if (this.#isDestinationFull || this.#keptBytes >= keptBytesMax) this.#source.pause();
    else if (this.#source.isPaused()) this.#source.resume();
  }
}

/** Toxics through which nothing comes. */
const losing: ReadonlySet<Toxic['type'] | undefined> = new Set(['timeout', 'reset_peer'] as const);
