/**
 * At the end of a run the lab isolates each voter in turn and reads the contended keys from the others, which shows
 * that the cluster can do without any one voter. This property checks that those reads succeeded. The
 * property `linearizable` checks their values.
 */
import { registerKeys } from '@raft-lab/workloads';
import { isScripted, ownKeyPrefix } from '../../formats/history/operations.ts';
import { conclude } from '../../support/check-outcome.ts';
import { isQuorum, mustServe, needsDamaged, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { inconclusive, type PropertyFinding } from '../finding.ts';
import { notApplicable, property, type PropertyOutcome } from '../property.ts';
import { runToTheEnd } from './skips.ts';
import { listed, seconds } from '../format.ts';
import { stallsOf } from '../progress/stalls.ts';

/**
 * An interval at the end of the run in which the nodes in `cut` were isolated and the others had to serve
 * reads.
 */
interface Round extends Span {
  readonly index: number;
  readonly cut: readonly NodeId[];
}

export const everyVoterCounts = property('every-voter-counts', 'liveness', (facts) => {
  const [stall, ...others] = stallsOf(facts, 'every-voter-counts');
  if (stall !== undefined) return [stall, ...others];
  return checkFinalReads(facts);
});

function checkFinalReads(facts: Facts): PropertyOutcome {
  const { finalVoters: voters } = facts;
  if ((voters.length - 1) * 2 <= voters.length)
    return notApplicable({
      reason: `with ${voters.length} voters, isolating one leaves no majority`,
      remedy: 'Run with three voters or more.',
    });
  const keys = contendedKeys(facts);
  if (keys.length === 0) return [inconclusive('liveness', 'No key was ever written or read.')];
  const { finalConfigurations, damaged } = facts;
  if (voters.some((voter) => needsDamaged(finalConfigurations, damaged, [voter])))
    return notApplicable({
      reason: 'isolating a voter leaves no majority of undamaged nodes',
      remedy: 'Run without the fault corrupt.',
    });
  const rounds = roundsOf(facts).filter(({ cut }) => !needsDamaged(finalConfigurations, damaged, cut));
  const isolated = roundsOf(facts).flatMap(({ cut }) => cut);
  const uncut = voters.filter((voter) => !damaged.has(voter) && !isolated.includes(voter));
  // A round that does not end well is the reason why the later voters were never isolated.
  const findings = [
    ...rounds.flatMap((round) => checkRound(facts, round, keys)),
    ...uncut.map((voter) =>
      inconclusive(
        'liveness',
        `${voter} was never isolated during the reads at the end of the run, so it is unknown whether the other voters can serve every key without it.`,
      ),
    ),
  ];
  const unread = { reason: 'the run had no final reads', remedy: runToTheEnd };
  return { findings, ...conclude({ 'final reads': rounds.length * keys.length }, unread) };
}

/** The other keys of a workload are read through each voter instead, which `all-data` checks. */
function contendedKeys({ operations, plan: { workload } }: Facts): string[] {
  const registers = new Set(registerKeys(workload.keys));
  const contended = operations.filter(
    ({ key, invoke }) =>
      (workload.name === 'registers' && !key.startsWith(ownKeyPrefix)) ||
      registers.has(key) ||
      isScripted(invoke),
  );
  return [...new Set(contended.map(({ key }) => key))].toSorted();
}

function roundsOf({ history, phases, endNs }: Facts): Round[] {
  const lines = history.filter((event) => event.f === 'cut-off');
  return lines
    .map(({ index, time: fromNs, value: { cut } }, at) => {
      const toNs = lines[at + 1]?.time ?? phases.get('final-reads')?.toNs ?? endNs;
      return { index, cut, fromNs, toNs };
    })
    .filter(({ cut }) => cut.length > 0);
}

function checkRound(facts: Facts, round: Round, keys: readonly string[]): PropertyFinding[] {
  const { lives, finalConfigurations } = facts;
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

  const seen = `with ${listed(cut)} isolated from ${seconds(fromNs)} to ${seconds(toNs)}, ${listed(unread)} could not be read from the remaining nodes`;
  const rest = possibleVoters(finalConfigurations).filter(
    (node) =>
      !cut.includes(node) && lives.get(node)?.some((life) => life.fromNs <= fromNs && life.toNs >= toNs),
  );
  const inconclusiveBecause = (why: string): PropertyFinding[] => [
    inconclusive('liveness', `${seen}, but ${why}.`, [index]),
  ];
  if (!isQuorum(finalConfigurations, (node) => rest.includes(node)))
    return inconclusiveBecause(`only ${listed(rest)} kept running throughout, which is not a majority`);
  if (!mustServe(finalConfigurations, rest, facts.guarantees))
    return inconclusiveBecause('a majority needs a node whose addition or removal is unfinished');
  return inconclusiveBecause('the lab could not confirm a stall');
}
