/** The answers of the node to its clients and to an operator, held against the messages of the scene. */
import type { Passed } from '../history/messages.ts';
import type { Answer, Call } from '../history/rpc.ts';
import type { NodeId } from '../links/links.ts';
import {
  brokenPromises,
  owedAnswers,
  type AskedToWrite,
  type ToldClient,
  type ToldOperator,
} from '../verdict/promises.ts';
import { HeardVotings } from '../verdict/rules/heard-votings.ts';
import type { Voting } from '../verdict/rules/quorums.ts';
import { ruleInWords } from '../verdict/rules/raft-rules.ts';
import { Broken } from './outcome.ts';

export class ScenePromises {
  /** The answers to writes of clients. */
  readonly told: ToldClient[] = [];
  /** The answers of 200 to an operator. */
  readonly granted: ToldOperator[] = [];
  /** Writes that still wait for an answer. */
  readonly unanswered = new Set<AskedToWrite>();
  /** Values that a compare-and-set expected: they stand in the log for other reasons than a write, too. */
  readonly compared = new Set<string>();
  readonly #passed: Passed[] = [];

  /** @returns the number of the call */
  pass(from: NodeId, to: NodeId, call: Call, time: number): number {
    const id = this.#passed.length;
    this.#passed.push({ time, from, to, id, call });
    return id;
  }

  answer(re: number, answer: Answer, time: number): void {
    this.#passed.push({ time, re, answer });
  }

  /** @param first the configuration at the beginning */
  broken(first: Voting): Broken | undefined {
    const votings = new HeardVotings(first, this.#passed);
    for (const at of this.#passed.keys()) votings.goOn(at);
    const promises = [...this.told.filter(this.#isWritten), ...this.granted];
    const [broken] = brokenPromises(this.#passed, promises, () => votings.possible);
    return broken && new Broken(ruleInWords(broken.rule), broken.seen, broken.rule);
  }

  /** The node knows what has become of these writes. */
  owed(): readonly AskedToWrite[] {
    return owedAnswers(this.#passed, [...this.unanswered].filter(this.#isWritten));
  }

  readonly #isWritten = ({ value }: AskedToWrite): boolean => !this.compared.has(value);
}
