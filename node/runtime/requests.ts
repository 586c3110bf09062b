/**
 * Tracks client requests until they complete. Each gets exactly one result by its deadline, and a write is
 * reported as refused only if it can never take effect.
 */
import type { RefusalReason } from '../core/messages.ts';
import type { Operation, SessionKey } from '../registers/command.ts';
import { encodeCommand } from '../registers/command.ts';
import type { AppliedCommand } from '../registers/registers.ts';
import type { OperationResult } from '../registers/sessions.ts';

export type WriteResult =
  | { readonly kind: 'done'; readonly answer: OperationResult }
  /** The write did not take effect and never will. */
  | { readonly kind: 'refused'; readonly reason: 'no-leader' | 'out-of-space' }
  /** The write may have taken effect, or may still do so. */
  | { readonly kind: 'maybe' };

export type ReadResult =
  | { readonly kind: 'done'; readonly value: string | null }
  | { readonly kind: 'refused'; readonly reason: 'no-leader' };

/** How long a request waits for a leader to become available. */
const leaderLimitMs = 700;
/**
 * Overall timeout of a request. It is below the client's timeout of 2 s, so that the client gets an error
 * response with a reason instead of timing out itself.
 */
const responseLimitMs = 1_500;

/** When a write is acknowledged. The reference node uses `applied`; only mutants use `appended`. */
export type AcknowledgeAt = 'applied' | 'appended';

/**
 * How a write is reported if it times out after it was proposed. The reference node uses `maybe` (outcome
 * unknown). Only mutants use `refused` or `silent` (no response).
 */
export type AtDeadline = 'maybe' | 'refused' | 'silent';

interface WaitingRequest {
  readonly request: number;
  readonly since: number;
  /** The ID of the attempt that the core is working on, or null while the request is waiting for a leader. */
  attempt: number | null;
}
interface WaitingWrite extends WaitingRequest {
  readonly kind: 'write';
  readonly command: Uint8Array;
  readonly operation: Operation;
  readonly resolve: (result: WriteResult) => void;
}
interface WaitingRead extends WaitingRequest {
  readonly kind: 'read';
  readonly key: string;
  readonly resolve: (result: ReadResult) => void;
}

export interface RequestsOptions {
  readonly incarnation: number;
  readonly acknowledgeAt: AcknowledgeAt;
  readonly atDeadline: AtDeadline;
  readonly nowMs: () => number;
  /** Proposes a command to the core. `attempt` identifies this proposal, and a retry gets a new number. */
  readonly propose: (attempt: number, command: Uint8Array) => void;
  readonly read: (attempt: number) => void;
  readonly role: () => 'leader' | 'led' | 'alone';
}

export class Requests {
  readonly #options: RequestsOptions;
  /** The pending requests by ID, in order of arrival. */
  readonly #waiting = new Map<number, WaitingWrite | WaitingRead>();
  readonly #attempts = new Map<number, WaitingWrite | WaitingRead>();
  #lastNumber = 0;

  constructor(options: RequestsOptions) {
    this.#options = options;
  }

  write(operation: Operation, session: SessionKey | null): Promise<WriteResult> {
    return new Promise((resolve) => {
      const request = this.#nextNumber();
      const command = encodeCommand({ incarnation: this.#options.incarnation, request, session, operation });
      const since = this.#options.nowMs();
      this.#begin({ kind: 'write', request, since, attempt: null, command, operation, resolve });
    });
  }

  read(key: string): Promise<ReadResult> {
    return new Promise((resolve) => {
      const request = this.#nextNumber();
      this.#begin({ kind: 'read', request, since: this.#options.nowMs(), attempt: null, key, resolve });
    });
  }

  /**
   * Responds to the client that sent this command, if that client is waiting on this node. The response is
   * the same whichever leader committed the entry.
   */
  applied({ command, answer }: AppliedCommand): void {
    if (command.incarnation !== this.#options.incarnation) return;
    const waiting = this.#waiting.get(command.request);
    if (waiting?.kind !== 'write') return;
    this.#end(waiting);
    waiting.resolve(answer.kind === 'superseded' ? { kind: 'maybe' } : { kind: 'done', answer });
  }

  /** Completes a read that the core has confirmed as safe to serve. */
  readable(attempt: number, valueOf: (key: string) => string | null): void {
    const waiting = this.#attempts.get(attempt);
    if (waiting?.kind !== 'read') return;
    this.#end(waiting);
    waiting.resolve({ kind: 'done', value: valueOf(waiting.key) });
  }

  /**
   * Handles an attempt that the core refused, and which therefore had no effect. The request is retried on
   * the next tick, except that a write fails immediately if the leader's disk is full.
   */
  refused(attempt: number, reason: RefusalReason): void {
    const waiting = this.#attempts.get(attempt);
    if (waiting === undefined) return;
    this.#attempts.delete(attempt);
    waiting.attempt = null;
    if (reason === 'out-of-space' && waiting.kind === 'write') {
      this.#end(waiting);
      waiting.resolve({ kind: 'refused', reason });
    }
  }

  /** Retries refused requests and times out old ones. Returns whether any request was completed. */
  beat(): boolean {
    const waited = this.#waiting.size;
    if (waited === 0) return false;
    const now = this.#options.nowMs();
    const led = this.#options.role() !== 'alone';
    for (const waiting of this.#waiting.values()) {
      const limitMs = waiting.attempt === null ? leaderLimitMs : responseLimitMs;
      if (now - waiting.since >= limitMs) this.#giveUp(waiting);
      else if (waiting.attempt === null && led) this.#try(waiting);
    }
    return this.#waiting.size < waited;
  }

  /** Completes all pending requests as if they had timed out, because the node is stopping. */
  close(): void {
    for (const waiting of this.#waiting.values()) this.#giveUp(waiting);
  }

  #begin(waiting: WaitingWrite | WaitingRead): void {
    this.#waiting.set(waiting.request, waiting);
    this.#try(waiting);
  }

  #try(waiting: WaitingWrite | WaitingRead): void {
    const attempt = this.#nextNumber();
    waiting.attempt = attempt;
    this.#attempts.set(attempt, waiting);
    if (waiting.kind === 'read') {
      this.#options.read(attempt);
      return;
    }
    this.#options.propose(attempt, waiting.command);
    if (
      this.#options.acknowledgeAt === 'appended' &&
      waiting.operation.kind === 'write' &&
      this.#options.role() === 'leader'
    ) {
      this.#end(waiting);
      waiting.resolve({ kind: 'done', answer: { kind: 'written' } });
    }
  }

  #giveUp(waiting: WaitingWrite | WaitingRead): void {
    this.#end(waiting);
    if (this.#options.atDeadline === 'silent') return;
    if (waiting.kind === 'read') waiting.resolve({ kind: 'refused', reason: 'no-leader' });
    else if (waiting.attempt === null || this.#options.atDeadline === 'refused')
      waiting.resolve({ kind: 'refused', reason: 'no-leader' });
    else waiting.resolve({ kind: 'maybe' });
  }

  #end(waiting: WaitingWrite | WaitingRead): void {
    this.#waiting.delete(waiting.request);
    if (waiting.attempt !== null) this.#attempts.delete(waiting.attempt);
  }

  #nextNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }
}
