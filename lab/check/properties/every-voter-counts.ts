/**
 * At the end each voter in turn is cut off, and all keys are read through the others, so that each voter is
 * needed for some quorum. This property asks whether the reads were served; whether their values are right is
 * the business of `linearizable`.
 */
import { conclude } from '../../support/check-outcome.ts';
import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { describeResult, lastLineOf, requestTargets } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { inconclusive, late, notApplicable, property, type Finding } from '../property.ts';
import { runToTheEnd } from './skips.ts';
import { listed, nsPerMs, seconds } from '../words.ts';

/** A time of the final reads during which the same nodes were cut off. */
interface Round extends Span {
  readonly index: number;
  readonly cut: readonly NodeId[];
}

export const everyVoterCounts = property('every-voter-counts', 'liveness', (facts) => {
  const { finalVoters: voters, operations } = facts;
  if ((voters.length - 1) * 2 <= voters.length)
    return notApplicable({
      reason: `with ${voters.length} voters none can be cut off and leave a majority`,
      remedy: 'Run with three voters or more.',
    });
  const keys = [...new Set(operations.map(({ key }) => key))].toSorted();
  if (keys.length === 0) return [inconclusive('liveness', 'No key was ever written or read.')];
  const rounds = roundsOf(facts);
  const uncut = voters.filter((voter) => !rounds.some(({ cut }) => cut.includes(voter)));
  const findings = [
    ...uncut.map((voter) =>
      inconclusive(
        'liveness',
        `${voter} was never cut off for the final reads. A whole run would decide it.`,
      ),
    ),
    ...rounds.flatMap((round) => judgeRound(facts, round, keys)),
  ];
  const unread = { reason: 'the run had no final reads', remedy: runToTheEnd };
  return { findings, ...conclude({ 'final reads': rounds.length * keys.length }, unread) };
});

function roundsOf({ history, phases, endNs }: Facts): Round[] {
  const lines = history.filter((event) => event.f === 'cut-off');
  return lines
    .map(({ index, time: fromNs, value: { cut } }, at) => {
      const toNs = lines[at + 1]?.time ?? phases.get('final-reads')?.toNs ?? endNs;
      return { index, cut, fromNs, toNs };
    })
    .filter(({ cut }) => cut.length > 0);
}

function judgeRound(facts: Facts, round: Round, keys: readonly string[]): Finding[] {
  const { plan, lives, finalConfigurations } = facts;
  const { index, cut, fromNs, toNs } = round;
  const reads = facts.operations.filter(
    ({ f, startNs, endNs, completion }) =>
      f === 'read' && startNs >= fromNs && startNs <= toNs && (endNs <= toNs || completion?.type !== 'ok'),
  );
  const isRead = (wanted: string): boolean =>
    reads.some(
      ({ key, completion }) => key === wanted && completion?.type === 'ok' && !cut.includes(completion.node),
    );
  const unread = keys.filter((key) => !isRead(key));
  if (unread.length === 0) return [];

  const seen = `with ${listed(cut)} cut off from ${seconds(fromNs)} to ${seconds(toNs)}, ${listed(unread)} could not be read through the rest`;
  const rest = possibleVoters(finalConfigurations).filter(
    (node) =>
      !cut.includes(node) && lives.get(node)?.some((life) => life.fromNs <= fromNs && life.toNs >= toNs),
  );
  const doubtful = (why: string): Finding[] => [inconclusive('liveness', `${seen}, but ${why}.`, [index])];
  if (!isQuorum(finalConfigurations, (node) => rest.includes(node)))
    return doubtful(`only ${listed(rest)} ran all the time, which is no majority`);
  const hadNs = plan.recoverWithinMs * nsPerMs;
  if (toNs - fromNs < hadNs)
    return doubtful(
      `the lab gave up after ${seconds(toNs - fromNs)}, sooner than the ${seconds(hadNs)} a cluster has`,
    );
  const targets = reads
    .filter(({ key }) => unread.includes(key))
    .flatMap(requestTargets)
    .map(({ node }) => node);
  const unasked = rest.filter((node) => !targets.includes(node));
  if (unasked.length > 0) return doubtful(`the lab did not ask ${listed(unasked)}`);
  return [
    late(facts, round, hadNs, {
      summary: `Expected ${listed(rest)}, a connected majority, to serve every key, but ${seen}.`,
      events: [index, ...reads.slice(-3).map(lastLineOf)],
      details: reads
        .slice(-6)
        .map(
          (read) =>
            `read of ${read.key} at ${read.invoke.node}, ${seconds(read.startNs)}: ${describeResult(read)}`,
        ),
    }),
  ];
}
