/** Checks that every successful response has the format that the node contract specifies. */
import { conclude } from '../../support/check-outcome.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { lacksTerms, type Facts } from '../facts/facts.ts';
import { violation, type PropertyFinding } from '../finding.ts';
import { allOf, property } from '../property.ts';
import { nsPerMs, seconds } from '../format.ts';
import { withoutTerms } from './skips.ts';

/** Limits how much of a malformed body is shown in the evidence. */
const bodyCharactersMax = 300;

type BadResponse = Extract<HistoryEvent, { f: 'bad-status' | 'bad-answer' }>;

export const responseFormat = property('answers', 'safety', (facts) => {
  const responses = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const nothing = (reason: string) => ({
    reason,
    remedy: 'Check the node with "raft-lab verify --stage api".',
  });
  return allOf(
    {
      status: {
        findings: malformed(facts, 'bad-status'),
        ...conclude(
          { statuses: facts.polls.length },
          lacksTerms(facts) ? withoutTerms : nothing('no node responded to GET /status'),
        ),
      },
      registers: {
        findings: malformed(facts, 'bad-answer'),
        ...conclude({ responses }, nothing('no operation succeeded')),
      },
    },
    nothing('no node sent a successful response'),
  );
});

function malformed(facts: Facts, kind: BadResponse['f']): PropertyFinding[] {
  return facts.history
    .filter((event): event is BadResponse => event.f === kind)
    .filter((event) => !mayBeTruncated(event, facts))
    .map(({ f, node, time, index, value }) => {
      const request = f === 'bad-status' ? 'GET /status' : value.request;
      return violation({
        summary: `Expected ${node} to respond to ${request} in the format of the node contract, but its response at ${seconds(time)} was malformed: ${value.problem}.`,
        events: [index],
        details: [`response body: ${value.body.slice(0, bodyCharactersMax)}`],
      });
    });
}

/**
 * Returns whether the lab may have truncated the response, by killing the node or cutting its link to the
 * clients. If a response has no Content-Length, the client does not notice such a truncation.
 */
function mayBeTruncated({ f, node, time }: BadResponse, { plan, lives, steps }: Facts): boolean {
  const isUp = lives.get(node)?.some(({ fromNs, toNs }) => fromNs <= time && time <= toNs) === true;
  if (!isUp || f === 'bad-status') return !isUp;
  const sentNs = time - plan.requestTimeoutMs * nsPerMs;
  return steps.some(({ rules, times: [beginsNs, , , overNs] }) => {
    const isAtClients = rules.some(
      ({ flow }) =>
        (flow.from === 'clients' && flow.to === node) || (flow.to === 'clients' && flow.from === node),
    );
    return isAtClients && beginsNs <= time && overNs >= sentNs;
  });
}
