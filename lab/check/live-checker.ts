/**
 * Checks a run in progress incrementally: each message is replayed once, and finished operations are set aside. That
 * only raises a suspicion. `certainViolation` confirms it on the whole run, so the run stops only if its verdict fails.
 */
import type { CertainViolation, HistoryEvent } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { firstIndex } from '../support/first-index.ts';
import { certainViolation, isUnsafe, stoppingProperties } from './certain-violation.ts';
import { factsOf, type Facts } from './facts/facts.ts';
import { CaptureReplay } from './invariants/messages/check-capture.ts';
import { compareResponses, initialConfigOf, nodeEventsOf, responsesOf } from './properties/messages.ts';

export class LiveChecker {
  readonly #plan: Plan;
  readonly #messages: readonly MessageLine[];
  readonly #confirm: typeof certainViolation;
  readonly #history: HistoryEvent[] = [];
  /** The history, without the operations that no later check needs. */
  #window: HistoryEvent[] = [];
  #replay: CaptureReplay | undefined;

  /** @param messages grows during the run */
  constructor(plan: Plan, messages: readonly MessageLine[], confirm = certainViolation) {
    this.#plan = plan;
    this.#messages = messages;
    this.#confirm = confirm;
  }

  add(events: readonly HistoryEvent[]): void {
    for (const event of events) {
      this.#history.push(event);
      this.#window.push(event);
    }
  }

  check(): CertainViolation | undefined {
    const [plan, messages] = [this.#plan, this.#messages];
    const facts = factsOf({ plan, history: this.#window, messages });
    let checkedNs = facts.endNs;
    for (const [property, check, untilNs] of stoppingProperties) {
      if (plan.judgedBy?.includes(property) === false) continue;
      if (property === 'messages' && messages.length === 0) continue;
      const until = untilNs(facts);
      const known = { ...facts, stoppedAt: { property, until } };
      if (property === 'messages' ? this.#suspectsMessages(known, until) : isUnsafe(check(known)))
        return this.#confirm({ plan, history: this.#history, messages });
      checkedNs = Math.min(checkedNs, until);
    }
    this.#forgetOperations(facts, checkedNs);
    return undefined;
  }

  #suspectsMessages(facts: Facts, untilNs: number): boolean {
    const messages = this.#messages;
    const replay = (this.#replay ??= new CaptureReplay(messages, initialConfigOf(facts), facts.guarantees));
    const end = firstIndex(messages, ({ time }) => time >= untilNs);
    // This exemption ends with the first captured snapshot, but a replay could not take it back.
    const events = nodeEventsOf(facts).filter(({ kind }) => kind !== 'unseen-snapshots');
    replay.advance(messages.slice(replay.lineCount, end), events);
    const responses = responsesOf(facts).filter(({ timeNs }) => timeNs < untilNs);
    return replay.violations.length + compareResponses(facts, replay.index, responses).violations.length > 0;
  }

  /** A rejected write stays, because a later message may commit it. */
  #forgetOperations({ operations }: Facts, checkedNs: number): void {
    const finished = operations.filter(
      ({ f, outcome, endNs }) => endNs < checkedNs && (f === 'read' || outcome !== 'fail'),
    );
    const events = new Set<unknown>(finished.flatMap(({ invoke, completion }) => [invoke, completion]));
    this.#window = this.#window.filter((event) => !events.has(event));
  }
}
