/** Failures of the lab or its environment. They are always reported, and never blamed on a node. */
import { conclude } from '../../support/check-outcome.ts';
import type { Facts } from '../facts/facts.ts';
import { inconclusive, type PropertyFinding } from '../finding.ts';
import { property } from '../property.ts';
import { runToTheEnd } from './skips.ts';
import { seconds } from '../format.ts';

export const labFailure = property('lab', 'lab', (facts) => ({
  findings: failuresIn(facts),
  ...conclude({ events: facts.history.length }, { reason: 'the history is empty', remedy: runToTheEnd }),
}));

function failuresIn({ history, unread = [], rest }: Facts): PropertyFinding[] {
  return [
    ...history.flatMap((event): PropertyFinding[] => {
      const failed = (summary: string): PropertyFinding[] => [
        { verdict: 'fail', concern: 'lab', evidence: { summary, events: [event.index] } },
      ];
      if (event.f === 'lab-failure')
        return failed(`The lab failed at ${seconds(event.time)}: ${event.value.message}`);
      if (event.f === 'limit') {
        const { message, remedy } = event.value;
        const summary =
          `The lab stopped the run at ${seconds(event.time)}: ${message} ${remedy ?? ''}`.trimEnd();
        return [inconclusive('lab', summary, [event.index])];
      }
      if (event.process !== 'nemesis' || event.value.stage !== 'failed') return [];
      const { step, reason = 'no reason given' } = event.value;
      return failed(
        `The lab could not carry out step ${step} (${event.f}) at ${seconds(event.time)}: ${reason}`,
      );
    }),
    ...unread.map((record) =>
      inconclusive(
        'lab',
        `${record}. The unread data may contain a violation. Restore the file and run "raft-lab check" again, or run the test again.`,
      ),
    ),
    ...(rest === undefined
      ? []
      : [
          inconclusive(
            'lab',
            `The history does not fit in memory. Only its first ${history.length} events were fully checked; in the remaining ${rest.events}, only the responses to clients were. To check all of it, run NODE_OPTIONS=--max-old-space-size=${rest.mebibytesNeeded} raft-lab check`,
          ),
        ]),
  ];
}
