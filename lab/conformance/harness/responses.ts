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
import type { MessageViolation } from '../../check/invariants/messages/citations.ts';
import type { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import { checkClientsGetResponses } from '../../check/invariants/rules/client-responses.ts';
import { Inaction, type CaseEvent, type CitedEvents, type ClientRequest } from './citations.ts';
import { throwIfFound } from './outcome.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';

/** `witness` identifies the response in the transcript. */
type Recorded<Response> = Response & { readonly witness: CaseEvent };

export class HarnessResponses {
  /** The responses to writes. */
  readonly toClients: Recorded<WriteResponse>[] = [];
  /** The successful responses to membership changes and leadership transfers. */
  readonly toOperator: Recorded<OperatorResponse>[] = [];
  /** The writes that have no response yet, each with its request in the transcript. */
  readonly openWrites = new Map<WriteRequest, ClientRequest>();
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
  ): { readonly violation: MessageViolation; readonly response: CaseEvent } | undefined {
    const sent = [initialConfig, ...this.#index.configurations.sent.map(({ config }) => config)];
    const configs = [...sent, ...this.#index.unsent.after(sent)];
    const responses = [...this.toClients.filter(this.#isCheckable), ...this.toOperator];
    const { violations, violating } = checkResponses(this.#index, responses, () => configs, { guarantees });
    const [[found], [cited]] = [violations, violating];
    return (
      found &&
      cited && { violation: { ...found, obligedBy: cited.obligedBy }, response: cited.response.witness }
    );
  }

  /**
   * Waits for the responses to pending writes that the node knows to be committed. Throws `ViolationError` if
   * a response is still missing after the liveness timeout.
   */
  async requireResponses(pauseMs: number): Promise<void> {
    const time = this.#time;
    const writes = writesWithKnownOutcome(this.#index, [...this.openWrites.keys()].filter(this.#isCheckable));
    const countWaiting = (): number => writes.filter((write) => this.openWrites.has(write)).length;
    const endMs = time.nowMs + time.livenessTimeoutMs;
    while (countWaiting() > 0 && time.nowMs < endMs) await time.wait(pauseMs);
    const expected = 'a response to every client, “maybe” if the outcome is unknown';
    throwIfFound(checkClientsGetResponses(realNode, countWaiting(), time.livenessTimeoutMs), {
      subject: new Inaction(writes.flatMap((write) => this.#citeIfOpen(write))),
      expected,
      proves: 'clients-answered',
    });
  }

  /** Returns the request of a write that is still waiting, its entry, and the commit at that index. */
  #citeIfOpen(write: WriteRequest): CitedEvents {
    const request = this.openWrites.get(write);
    if (request === undefined) return [];
    const { entries, commits } = this.#index;
    const entry = entries.withValue(write.value).at(-1);
    return [request, entry?.request, ...((entry && commits.entryAt(entry.index)?.shownBy) ?? [])];
  }

  readonly #isCheckable = ({ value }: WriteRequest): boolean => !this.comparedValues.has(value);
}
