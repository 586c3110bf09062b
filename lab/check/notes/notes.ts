/** Weaknesses of a run, also of one that passed. They are notes, and none changes the verdict. */
import { lagWithin } from '../../formats/history/hold-ups.ts';
import type { Facts } from '../facts/facts.ts';
import { stallsIn } from '../standstills.ts';
import { listed, nsPerMs, seconds } from '../words.ts';
import { applyOrder } from './apply-order.ts';
import { fewAnswers } from './few-answers.ts';
import { worthOf } from './worth.ts';

export function notesOn(facts: Facts): string[] {
  return [applyOrder, standstill, fewAnswers, needlessElections, worthOf]
    .map((remark) => remark(facts))
    .filter((remark) => remark !== undefined);
}

/** A run that stays open may do so for a deadlock. */
function standstill(facts: Facts): string | undefined {
  const [first] = stallsIn(facts);
  if (first === undefined) return undefined;
  const { node, fromNs, waits } = first;
  return `${node} stood still from ${seconds(fromNs)} on, although nothing held it. It waited here: ${waits.join(', ')}.`;
}

/** After this many election timeouts the consequences of a fault are over. */
const settledAfterTimeouts = 5;
/** One may be the machine's doing. */
const electionsMin = 2;

/** A leader that loses its followers without a fault sends late heartbeats, or they are impatient. */
function needlessElections(facts: Facts): string | undefined {
  const { electionMs, heartbeatMs } = facts.plan;
  const graceNs = settledAfterTimeouts * electionMs[1] * nsPerMs;
  const led = facts.polls.filter(({ status }) => status.role === 'leader');
  const elected: number[] = [];
  for (const { fromNs, toNs } of facts.settled) {
    const within = led.filter(({ askedNs, answeredNs }) => askedNs >= fromNs + graceNs && answeredNs <= toNs);
    let previous = within[0];
    for (const poll of within) {
      if (previous === undefined || poll.status.term <= previous.status.term) continue;
      // If the lab stood still, so did the nodes.
      const meanwhile = { fromNs: previous.answeredNs - graceNs, toNs: poll.answeredNs };
      if (lagWithin(facts, meanwhile) === undefined) elected.push(poll.answeredNs);
      previous = poll;
    }
  }
  if (elected.length < electionsMin) return undefined;
  const firstTimes = elected.slice(0, 3).map(seconds);
  const times = elected.length > firstTimes.length ? [...firstTimes, 'later'] : firstTimes;
  return `Elections without a fault: another leader was seen at ${listed(times)}, ${elected.length} in all, while nothing disturbed the nodes. Do followers hear from their leader every ${heartbeatMs} ms, and wait for ${electionMs.join(' to ')} ms before they call an election?`;
}
