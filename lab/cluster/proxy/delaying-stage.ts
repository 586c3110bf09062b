import type { Outlet, ToxicStage } from './toxic-stage.ts';
import type { DelayingToxic } from './toxic.ts';

/** Bytes of a limited bandwidth that pass together are those of this time. */
const bandwidthPieceMs = 100;
/** A timer of Node cannot wait longer (it fires at once instead): 24 days. */
const longestTimerMs = 2 ** 31 - 1;

interface Piece {
  /** Undefined stands for the end of the stream, which waits its turn like bytes do. */
  readonly bytes: Buffer | undefined;
  readonly arrivedMs: number;
}

/**
 * Hands pieces on in their order, each when it is due: `latency`, `bandwidth` and `slicer`. Removing
 * the toxic hands on everything at once.
 */
export class DelayingStage implements ToxicStage {
  readonly #toxic: DelayingToxic;
  readonly #next: Outlet;
  readonly #keep: (bytes: number) => void;
  readonly #waiting: Piece[] = [];
  #cancel: (() => void) | undefined;
  #previousDueMs = Number.NEGATIVE_INFINITY;

  constructor(toxic: DelayingToxic, next: Outlet, keep: (bytes: number) => void) {
    this.#toxic = toxic;
    this.#next = next;
    this.#keep = keep;
  }

  write(bytes: Buffer): void {
    this.#keep(bytes.length);
    const arrivedMs = performance.now();
    this.#waiting.push(...piecesOf(bytes, this.#toxic).map((piece) => ({ bytes: piece, arrivedMs })));
    this.#schedule();
  }

  end(): void {
    this.#waiting.push({ bytes: undefined, arrivedMs: 0 });
    this.#schedule();
  }

  update(): void {
    this.#stop();
    this.#schedule();
  }

  release(): void {
    this.#stop();
    for (const { bytes } of this.#waiting.splice(0)) this.#handOn(bytes);
  }

  dispose(): void {
    this.#stop();
    for (const { bytes } of this.#waiting.splice(0)) this.#keep(-(bytes?.length ?? 0));
  }

  #stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Sets the timer for the first piece, unless it is set. */
  #schedule(): void {
    const [first] = this.#waiting;
    if (first === undefined || this.#cancel !== undefined) return;
    const { bytes, arrivedMs } = first;
    // Toxiproxy closes as soon as the bytes before are through, without a delay for the end itself.
    const dueMs = bytes === undefined ? 0 : dueOf(bytes, arrivedMs, this.#previousDueMs, this.#toxic);
    const pass = (): void => {
      this.#cancel = undefined;
      this.#previousDueMs = dueMs;
      this.#waiting.shift();
      this.#handOn(bytes);
      this.#schedule();
    };
    // A piece leaves in a turn of its own, so that the kernel is given each by itself. A delay of less
    // than the millisecond that a timer takes is saved up until it is worth one.
    const waitMs = dueMs - performance.now();
    if (waitMs < 1) {
      const turn = setImmediate(pass);
      this.#cancel = () => clearImmediate(turn);
    } else {
      const timer = setTimeout(pass, Math.min(waitMs, longestTimerMs));
      this.#cancel = () => clearTimeout(timer);
    }
  }

  #handOn(bytes: Buffer | undefined): void {
    if (bytes === undefined) {
      this.#next.end();
      return;
    }
    this.#keep(-bytes.length);
    this.#next.write(bytes);
  }
}

function piecesOf(bytes: Buffer, { type, attributes }: DelayingToxic): Buffer[] {
  switch (type) {
    case 'latency':
      return [bytes];
    case 'bandwidth': {
      const pieceBytes = attributes.rate * bandwidthPieceMs;
      const count = Math.ceil(bytes.length / pieceBytes);
      return Array.from({ length: count }, (_, i) => bytes.subarray(i * pieceBytes, (i + 1) * pieceBytes));
    }
    case 'slicer':
      return slice(bytes, attributes.average_size, attributes.size_variation, Math.random);
  }
}

/** When a piece may pass, given when it arrived and when the one before it was due. */
function dueOf(
  bytes: Buffer,
  arrivedMs: number,
  previousDueMs: number,
  { type, attributes }: DelayingToxic,
): number {
  switch (type) {
    case 'latency':
      return arrivedMs + attributes.latency + (2 * Math.random() - 1) * attributes.jitter;
    case 'bandwidth':
      return Math.max(previousDueMs, arrivedMs) + bytes.length / attributes.rate;
    case 'slicer':
      return Math.max(previousDueMs + attributes.delay / 1_000, arrivedMs);
  }
}

/**
 * Halves `bytes`, each time a little off the middle, until every piece is about `averageBytes` long.
 * Their concatenation is `bytes`.
 */
export function slice(
  bytes: Buffer,
  averageBytes: number,
  variationBytes: number,
  random: () => number,
): Buffer[] {
  if (bytes.length <= 1 || bytes.length - averageBytes <= variationBytes) return [bytes];
  const offset = variationBytes > 0 ? Math.floor(random() * variationBytes * 2) - variationBytes : 0;
  // Toxiproxy cuts outside the chunk, and crashes, if the variation exceeds the average. Here both halves
  // keep a byte.
  const middle = Math.min(Math.max(Math.floor(bytes.length / 2) + offset, 1), bytes.length - 1);
  return [
    ...slice(bytes.subarray(0, middle), averageBytes, variationBytes, random),
    ...slice(bytes.subarray(middle), averageBytes, variationBytes, random),
  ];
}
