/**
 * Records the node's responses to clients and operators, and checks that they agree with the Raft messages
 * that were exchanged.
 */
import {
  checkResponses,
  writesWithKnownOutcome,
  type OperatorResponse,
  type WriteRequest,
  type WriteResponse,
} from '../../check/invariants/messages/check-responses.ts';
import type { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import { checkClientsGetResponses } from '../../check/invariants/rules/client-responses.ts';
import type { Violation } from '../../check/invariants/violation.ts';
import { throwIfFound } from './outcome.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';

/** `witness` identifies the response in the transcript. */
type Recorded<Response> = Response & { readonly witness: object };

export class HarnessResponses {
  /** The responses to writes. */
  readonly toClients: Recorded<WriteResponse>[] = [];
  /** The successful responses to membership changes and leadership transfers. */
  readonly toOperator: Recorded<OperatorResponse>[] = [];
  /** The writes that have no response yet. */
  readonly openWrites = new Set<WriteRequest>();
  /**
   * The values that compare-and-set requests have compared against. A write of such a value is not checked,
   * because a log entry with that value could come from either the write or the compare-and-set.
   */
  readonly comparedValues = new Set<string>();
  readonly #index: MessageIndex;
  readonly #time: HarnessTime;

  constructor(index: MessageIndex, time: HarnessTime) {
    this.#index = index;
    this.#time = time;
  }

  /** Returns the violation with the response that it is about. */
  firstViolation(
    initialConfig: VoterConfig,
    guarantees: Guarantees,
  ): { readonly found?: Violation | undefined; readonly witness?: object | undefined } {
    const sent = [initialConfig, ...this.#index.configurations.sent.map(({ config }) => config)];
    const configs = [...sent, ...this.#index.unsent.after(sent)];
    const responses = [...this.toClients.filter(this.#isCheckable), ...this.toOperator];
    const { violations, violating } = checkResponses(this.#index, responses, () => configs, { guarantees });
    return { found: violations[0], witness: violating[0]?.witness };
  }

  /**
   * Waits for the responses to pending writes that the node knows to be committed. Throws `ViolationError` if
   * a response is still missing after the liveness timeout.
   */
  async requireResponses(pauseMs: number): Promise<void> {
    const time = this.#time;
    const writes = writesWithKnownOutcome(this.#index, [...this.openWrites].filter(this.#isCheckable));
    const countWaiting = (): number => writes.filter((write) => this.openWrites.has(write)).length;
    const endMs = time.nowMs + time.livenessTimeoutMs;
    while (countWaiting() > 0 && time.nowMs < endMs) await time.wait(pauseMs);
    const expected = 'a response to every client, “maybe” if the outcome is unknown';
    throwIfFound(checkClientsGetResponses(realNode, countWaiting(), time.livenessTimeoutMs), {
      expected,
      proves: 'clients-answered',
    });
  }

  readonly #isCheckable = ({ value }: WriteRequest): boolean => !this.comparedValues.has(value);
}
