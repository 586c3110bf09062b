/** Checks the final reads against the time limit for recovery. */
import type { Facts } from '../../check/facts/facts.ts';
import { type PropertyFinding, inconclusive, property } from '../../check/property.ts';
import { type UnreadRound, checkFinalReads } from '../../check/properties/every-voter-counts.ts';
import { describeResult, lastLineOf, requestTargets } from '../../check/describe-operation.ts';
import { lateUnlessProgressing, recoveryLimitMs } from './slow-progress.ts';
import { listed, nsPerMs, seconds } from '../../check/format.ts';
import { lostElections } from '../../check/diagnosis/lost-elections.ts';

export const everyVoterCounts = property('every-voter-counts', 'liveness', (facts) =>
  checkFinalReads(facts, explainUnread),
);

function explainUnread(facts: Facts, { round, reads, unread, rest, seen }: UnreadRound): PropertyFinding[] {
  const { index, fromNs, toNs } = round;
  const inconclusiveBecause = (why: string): PropertyFinding[] => [
    inconclusive('liveness', `${seen}, but ${why}.`, [index]),
  ];
  const limitNs = recoveryLimitMs(facts) * nsPerMs;
  if (toNs - fromNs < limitNs)
    return inconclusiveBecause(
      `the lab gave up after ${seconds(toNs - fromNs)}, before the time limit of ${seconds(limitNs)}`,
    );
  const targets = reads
    .filter(({ key }) => unread.includes(key))
    .flatMap(requestTargets)
    .map(({ node }) => node);
  const untried = rest.filter((node) => !targets.includes(node));
  if (untried.length > 0) return inconclusiveBecause(`the lab sent no such read to ${listed(untried)}`);
  const elections = lostElections(facts, round);
  return [
    lateUnlessProgressing(facts, rest, round, limitNs, {
      summary: `Expected ${listed(rest)}, a connected majority, to serve every key, but ${seen}.`,
      events: [index, ...reads.slice(-3).map(lastLineOf)],
      details:
        elections.length > 0
          ? elections
          : reads
              .slice(-6)
              .map(
                (read) =>
                  `read of ${read.key} at ${read.invoke.node}, ${seconds(read.startNs)}: ${describeResult(read)}`,
              ),
    }),
  ];
}
