import type { RegisterRequest } from '@raft-lab/workloads';
import type { NodeId } from '../formats/history/history.ts';
import type { ClientOutcome, RegisterResult } from '../run/client/outcome.ts';
import { clientSignatures } from './cluster-signatures.ts';
import { guardMethods } from './guard.ts';
import type { TestRun } from './test-run.ts';

export interface ClientOptions {
  /** Without a response in this time, the outcome is unknown. Default 2,000. */
  readonly timeoutMs?: number;
}

type Unsuccessful =
  /** The operation did not take effect and never will. `leader` is the node's hint, if it gave one. */
  | { readonly outcome: 'refused'; readonly error: string; readonly leader?: NodeId | null }
  /** The operation may take effect at any time, or never. */
  | { readonly outcome: 'unknown'; readonly error: string };

/** `value` is null if the key was never written. */
export type ReadResult = { readonly outcome: 'ok'; readonly value: string | null } | Unsuccessful;
export type WriteResult = { readonly outcome: 'ok' } | Unsuccessful;
/** If the comparison did not match, `value` is the register's value, provided that the node reports it. */
export type CasResult =
  | { readonly outcome: 'ok'; readonly swapped: boolean; readonly value?: string | null }
  | Unsuccessful;

/**
 * Sends operations to one node, and records them in the history. Each operation is sent once, without retries
 * or redirects. A refusal or a timeout is a result, not an error. Operations may overlap.
 */
export class TestClient {
  readonly #run: TestRun;
  readonly #node: NodeId;
  readonly #timeoutMs: number | undefined;

  constructor(run: TestRun, node: NodeId, { timeoutMs }: ClientOptions = {}) {
    this.#run = run;
    this.#node = node;
    this.#timeoutMs = timeoutMs;
    guardMethods<TestClient>(this, clientSignatures);
  }

  async read(key: string): Promise<ReadResult> {
    const outcome = await this.#perform({ f: 'read', key });
    return outcome.type === 'ok'
      ? { outcome: 'ok', value: resultOf(outcome, 'read').value }
      : unsuccessful(outcome);
  }

  async write(key: string, value: string): Promise<WriteResult> {
    const outcome = await this.#perform({ f: 'write', key, value });
    return outcome.type === 'ok' ? { outcome: 'ok' } : unsuccessful(outcome);
  }

  /** Compare-and-set: writes `to` if the register contains `from`. A `from` of null means never written. */
  async cas(key: string, from: string | null, to: string): Promise<CasResult> {
    const outcome = await this.#perform({ f: 'cas', key, from, to });
    return outcome.type === 'ok'
      ? { outcome: 'ok', ...resultOf(outcome, 'cas').value }
      : unsuccessful(outcome);
  }

  #perform(request: RegisterRequest): Promise<ClientOutcome> {
    return this.#run.act((driver) => driver.perform(request, this.#node, this.#timeoutMs));
  }
}

/** Narrows the type of a response. A response always has the same `f` as its request. */
function resultOf<F extends RegisterResult['f']>(outcome: Extract<ClientOutcome, { type: 'ok' }>, _f: F) {
  return outcome.answer as Extract<RegisterResult, { f: F }>;
}

function unsuccessful(outcome: Exclude<ClientOutcome, { type: 'ok' }>): Unsuccessful {
  const { error } = outcome;
  if (outcome.type === 'info') return { outcome: 'unknown', error };
  return { outcome: 'refused', error, ...(outcome.leader !== undefined && { leader: outcome.leader }) };
}
