/** The answers of the node to its clients and to an operator, held against the messages of the scene. */
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Answer, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import {
  brokenPromises,
  owedAnswers,
  type WriteRequest,
  type ClientPromise,
  type OperatorPromise,
} from '../../check/invariants/promises.ts';
import { HeardVotings } from '../../check/invariants/heard-votings.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { ViolationError } from '../../check/invariants/violation.ts';
import { violation } from './outcome.ts';
import type { HarnessTime } from './time.ts';

export class HarnessPromises {
  /** The answers to writes. */
  readonly toClients: ClientPromise[] = [];
  /** The answers of 200. */
  readonly toOperator: OperatorPromise[] = [];
  /** Writes that still wait for an answer. */
  readonly openWrites = new Set<WriteRequest>();
  /** Values that a compare-and-set expected: they stand in the log for other reasons than a write, too. */
  readonly comparedValues = new Set<string>();
  readonly #messages: MessageLine[] = [];
  readonly #time: HarnessTime;

  constructor(time: HarnessTime) {
    this.#time = time;
  }

  /** @returns takes the answer to the call */
  pass(from: NodeId, to: NodeId, call: Call): (answer: Answer) => void {
    const id = this.#messages.length;
    this.#messages.push({ time: this.#time.nowNs, from, to, id, call });
    return (answer) => this.#messages.push({ time: this.#time.nowNs, re: id, answer });
  }

  /** @param first the configuration at the beginning */
  broken(first: VoterConfig): ViolationError | undefined {
    const votings = new HeardVotings(first, this.#messages);
    for (const at of this.#messages.keys()) votings.goOn(at);
    const promises = [...this.toClients.filter(this.#isWritten), ...this.toOperator];
    const [broken] = brokenPromises(this.#messages, promises, () => votings.possible);
    return broken && violation(describeRule(broken.rule), broken.seen, broken.rule);
  }

  /** Throws `ViolationError` if the node is silent for long about a write whose end it knows. */
  async requireAnswers(pauseMs: number): Promise<void> {
    const time = this.#time;
    const writes = owedAnswers(this.#messages, [...this.openWrites].filter(this.#isWritten));
    const isSilent = (): boolean => writes.some((write) => this.openWrites.has(write));
    const endMs = time.nowMs + time.livenessTimeoutMs;
    while (isSilent() && time.nowMs < endMs) await time.wait(pauseMs);
    if (isSilent())
      throw violation(
        'an answer to every client, “maybe” if nothing else is known',
        `n1 left a client without an answer for ${time.livenessTimeoutMs} ms, although it knew what had become of the write`,
        'clients-answered',
      );
  }

  readonly #isWritten = ({ value }: WriteRequest): boolean => !this.comparedValues.has(value);
}
