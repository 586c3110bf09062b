import type { Outlet, ToxicStage } from './toxic-stage.ts';
import type { DelayingToxic } from './toxic.ts';

/** The `bandwidth` toxic splits data into chunks that each take this long to send at the configured rate. */
const bandwidthChunkMs = 100;
/**
 * The longest delay that a Node.js timer supports, about 24 days. A timer with a longer delay would fire at
 * once.
 */
const longestTimerMs = 2 ** 31 - 1;

interface Chunk {
  /** The data, or undefined for the end of the stream. The end waits in the queue behind the data. */
  readonly bytes: Buffer | undefined;
  readonly arrivedMs: number;
}

/**
 * Implements the toxics `latency`, `bandwidth` and `slicer`. It forwards chunks in order, each at its due
 * time. When the toxic is removed, it forwards all waiting chunks at once.
 */
export class DelayingStage implements ToxicStage {
  readonly #toxic: DelayingToxic;
  readonly #next: Outlet;
  readonly #addBuffered: (bytes: number) => void;
  readonly #waiting: Chunk[] = [];
  #cancel: (() => void) | undefined;
  #previousDueMs = Number.NEGATIVE_INFINITY;

  constructor(toxic: DelayingToxic, next: Outlet, addBuffered: (bytes: number) => void) {
    this.#toxic = toxic;
    this.#next = next;
    this.#addBuffered = addBuffered;
  }

  write(bytes: Buffer): void {
    this.#addBuffered(bytes.length);
    const arrivedMs = performance.now();
    this.#waiting.push(...chunksOf(bytes, this.#toxic).map((chunk) => ({ bytes: chunk, arrivedMs })));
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
    for (const { bytes } of this.#waiting.splice(0)) this.#forward(bytes);
  }

  dispose(): void {
    this.#stop();
    for (const { bytes } of this.#waiting.splice(0)) this.#addBuffered(-(bytes?.length ?? 0));
  }

  #stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Sets the timer for the first chunk, unless it is already set. */
  #schedule(): void {
    const [first] = this.#waiting;
    if (first === undefined || this.#cancel !== undefined) return;
    const { bytes, arrivedMs } = first;
    // The end of the stream is not delayed. As in Toxiproxy, the connection closes as soon as the preceding
    // bytes are delivered.
    const dueMs = bytes === undefined ? 0 : dueOf(bytes, arrivedMs, this.#previousDueMs, this.#toxic);
    const pass = (): void => {
      this.#cancel = undefined;
      this.#previousDueMs = dueMs;
      this.#waiting.shift();
      this.#forward(bytes);
      this.#schedule();
    };
    // Forward each chunk in its own event loop iteration, so that it becomes a separate write to the kernel.
    // A timer waits at least 1 ms, so use `setImmediate` if the chunk is due sooner.
    const waitMs = dueMs - performance.now();
    if (waitMs < 1) {
      const turn = setImmediate(pass);
      this.#cancel = () => clearImmediate(turn);
    } else {
      const timer = setTimeout(pass, Math.min(waitMs, longestTimerMs));
      this.#cancel = () => clearTimeout(timer);
    }
  }

  #forward(bytes: Buffer | undefined): void {
    if (bytes === undefined) {
      this.#next.end();
      return;
    }
    this.#addBuffered(-bytes.length);
    this.#next.write(bytes);
  }
}

function chunksOf(bytes: Buffer, { type, attributes }: DelayingToxic): Buffer[] {
  switch (type) {
    case 'latency':
      return [bytes];
    case 'bandwidth': {
      const chunkBytes = attributes.rate * bandwidthChunkMs;
      const count = Math.ceil(bytes.length / chunkBytes);
      return Array.from({ length: count }, (_, i) => bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes));
    }
    case 'slicer':
      return slice(bytes, attributes.average_size, attributes.size_variation, Math.random);
  }
}

/** Returns the time at which a chunk is due, given its arrival and the due time of the previous chunk. */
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

/** Splits `bytes` recursively near the middle until every chunk is about `averageBytes` long. */
export function slice(
  bytes: Buffer,
  averageBytes: number,
  variationBytes: number,
  random: () => number,
): Buffer[] {
  if (bytes.length <= 1 || bytes.length - averageBytes <= variationBytes) return [bytes];
  const offset = variationBytes > 0 ? Math.floor(random() * variationBytes * 2) - variationBytes : 0;
  // Keep at least one byte in each half. Toxiproxy lacks this check, and crashes if the variation exceeds the
  // average.
  const middle = Math.min(Math.max(Math.floor(bytes.length / 2) + offset, 1), bytes.length - 1);
  return [
    ...slice(bytes.subarray(0, middle), averageBytes, variationBytes, random),
    ...slice(bytes.subarray(middle), averageBytes, variationBytes, random),
  ];
}
