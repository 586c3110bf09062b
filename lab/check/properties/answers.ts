/** Every successful answer has the shape that the contract words: a bad one cannot be believed. */
import { conclude } from '../../support/check-outcome.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { Facts } from '../facts/facts.ts';
import { allOf, property, violation, type Finding } from '../property.ts';
import { nsPerMs, seconds } from '../words.ts';

/** How much of a bad body is shown. */
const bodyCharactersMax = 300;

type BadAnswer = Extract<HistoryEvent, { f: 'bad-status' | 'bad-answer' }>;

export const answers = property('answers', 'safety', (facts) => {
  const responses = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const nothing = (reason: string) => ({ reason, remedy: 'Check the node with "raft-lab doctor".' });
  return allOf(
    {
      status: {
        findings: malformed(facts, 'bad-status'),
        ...conclude({ statuses: facts.polls.length }, nothing('no node answered GET /status')),
      },
      registers: {
        findings: malformed(facts, 'bad-answer'),
        ...conclude({ responses }, nothing('no operation succeeded')),
      },
    },
    nothing('no node sent a successful response'),
  );
});

function malformed(facts: Facts, kind: BadAnswer['f']): Finding[] {
  return facts.history
    .filter((event): event is BadAnswer => event.f === kind)
    .filter((event) => !isCutShort(event, facts))
    .map(({ f, node, time, index, value }) => {
      const request = f === 'bad-status' ? 'GET /status' : value.request;
      return violation({
        summary: `Expected ${node} to answer ${request} as the contract words it, but at ${seconds(time)}: ${value.problem}.`,
        events: [index],
        details: [`it answered: ${value.body.slice(0, bodyCharactersMax)}`],
      });
    });
}

/** A kill or a cut may shorten an answer without a length unseen: that is the lab's doing. */
function isCutShort({ f, node, time }: BadAnswer, { plan, lives, steps }: Facts): boolean {
  const isUp = lives.get(node)?.some(({ fromNs, toNs }) => fromNs <= time && time <= toNs) === true;
  if (!isUp || f === 'bad-status') return !isUp;
  const askedNs = time - plan.requestTimeoutMs * nsPerMs;
  return steps.some(({ rules, times: [beginsNs, , , overNs] }) => {
    const isAtClients = rules.some(
      ({ flow }) =>
        (flow.from === 'clients' && flow.to === node) || (flow.to === 'clients' && flow.from === node),
    );
    return isAtClients && beginsNs <= time && overNs >= askedNs;
  });
}
