/** Holds back the bytes of open connections. Unlike a toxic, a hold leaves newer connections alone. */
import * as z from 'zod';
import type { Outlet } from './toxic-stage.ts';
import { proxyStreamsSchema } from './toxic.ts';

export const holdSchema = z.object({
  name: z.string(),
  streams: proxyStreamsSchema,
  all: z.boolean().default(false),
  resets: z.boolean().default(false),
});

/** A sender may write one message in several chunks, and gets this long for the others. */
const resetDelayMs = 5;

/** The last outlet before a destination. Bytes that wait here have passed the toxics, so no later cut drops them. */
export class Gate implements Outlet {
  /** Called before the next bytes pass, and may close the gate. */
  onBytes: (() => void) | undefined;
  readonly resetSender: () => void;
  readonly #next: Outlet;
  readonly #addBuffered: (bytes: number) => void;
  #held: { readonly chunks: Buffer[]; hasEnded: boolean } | undefined;

  constructor(next: Outlet, addBuffered: (bytes: number) => void, resetSender: () => void) {
    this.#next = next;
    this.#addBuffered = addBuffered;
    this.resetSender = resetSender;
  }

  /** Whether no hold has closed the gate, or is about to. */
  get isFree(): boolean {
    return this.onBytes === undefined && this.#held === undefined;
  }

  write(bytes: Buffer): void {
    this.onBytes?.();
    if (this.#held === undefined) this.#next.write(bytes);
    else {
      this.#held.chunks.push(bytes);
      this.#addBuffered(bytes.length);
    }
  }

  end(): void {
    if (this.#held === undefined) this.#next.end();
    else this.#held.hasEnded = true;
  }

  close(): void {
    this.onBytes = undefined;
    this.#held = { chunks: [], hasEnded: false };
  }

  open(): void {
    const held = this.#held;
    this.onBytes = this.#held = undefined;
    if (held === undefined) return;
    const bytes = Buffer.concat(held.chunks);
    this.#addBuffered(-bytes.length);
    this.#next.write(bytes);
    if (held.hasEnded) this.#next.end();
  }
}

/** Closes the first of the gates that gets bytes, or each of them. Holding an idle connection would test nothing. */
export class ConnectionHold {
  /** Whether any bytes have been held. */
  hasMet = false;
  #gates: readonly Gate[];

  constructor(gates: readonly Gate[], { all, resets }: Pick<z.infer<typeof holdSchema>, 'all' | 'resets'>) {
    this.#gates = gates.filter(({ isFree }) => isFree);
    for (const gate of this.#gates)
      gate.onBytes = () => {
        if (!all) {
          this.release();
          this.#gates = [gate];
        }
        this.hasMet = true;
        gate.close();
        if (resets) setTimeout(gate.resetSender, resetDelayMs);
      };
  }

  release(): void {
    for (const gate of this.#gates) gate.open();
  }
}
