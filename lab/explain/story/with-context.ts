/**
 * Adds faults, elections and snapshot installs to the evidence of a failure. Nothing here guesses what mattered. A
 * shrunk run shows all its faults, and any other run those that were active during the evidence.
 */
import { type Election, type StoryEvent, electionsIn } from './story-events.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { type InjectedFault, faultsIn } from './faults.ts';
import type { LocatedViolation } from './locate-violation.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { installsIn } from '../../check/facts/installs.ts';
import { nodeChange } from './step-text.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { tracesIn } from '../../check/invariants/messages/message-traces.ts';

/** @param sinceNs the start of the time whose faults are shown */
export function withContext(
  evidence: readonly StoryEvent[],
  sinceNs: number,
  violation: LocatedViolation | undefined,
  facts: Facts,
): readonly StoryEvent[] {
  const traces = tracesIn(facts);
  const endNs = Math.max(...evidence.map(({ atNs }) => atNs));
  const elections = electionsIn(facts, traces);
  // An election that is itself the violation already has its event.
  const isOwn = ({ node, term, atNs }: Election): boolean => {
    const line = violation?.details?.line;
    return (
      node === violation?.node && (line?.raft === 'leader' ? line.term === term : atNs === violation.atNs)
    );
  };
  const leaders = new Set(
    evidence.flatMap(({ atNs }) => elections.findLast((each) => each.atNs <= atNs && !isOwn(each)) ?? []),
  );
  // The state that a node reports builds on its last install, however long ago that was.
  const reporters = new Set(evidence.map(({ reporter }) => reporter));
  const installs = installsIn({ ...facts, traces }).filter(
    ({ node, atNs }) => atNs <= endNs && (atNs >= sinceNs || reporters.has(node)),
  );
  const lastInstalls = [...new Map(installs.map(({ node, atNs }) => [node, atNs]))].map(
    ([node, atNs]): StoryEvent => ({
      atNs,
      describe: () => nodeChange('installed', node),
      isInstall: true,
    }),
  );
  const observed = [...leaders, ...lastInstalls];
  const barriers = [...observed, ...evidence].flatMap(({ atNs, operation }) => [
    atNs,
    operation?.startNs ?? atNs,
  ]);
  const faults = faultsIn(facts, barriers).filter(({ fromNs, toNs }) => fromNs <= endNs && toNs >= sinceNs);
  // An exit in the evidence is also a downtime. It is shown once, with the restart if the story goes on after that.
  const downtimeOf = ({ exited = '', atNs }: StoryEvent): InjectedFault | undefined =>
    faults.find(({ kind, nodes, fromNs }) => kind === 'kill' && fromNs === atNs && nodes.includes(exited));
  const exits = new Set(evidence.map(downtimeOf));
  return [
    ...observed,
    ...evidence.map((event): StoryEvent => {
      const downtime = event.mark === 'symptom' ? downtimeOf(event) : undefined;
      return {
        ...event,
        ...(downtime && downtime.toNs <= endNs && faultEvent(downtime, endNs)),
        isEvidence: true,
      };
    }),
    // In virtual time, a fault begins at the very time of the event that it waited for.
    ...faults
      .filter((fault) => fault.fromNs < endNs && !exits.has(fault))
      .map((fault): StoryEvent => ({ ...faultEvent(fault, endNs), isFault: true })),
  ].toSorted((a, b) => a.atNs - b.atNs);
}

/** A restart is always mentioned, because the lab sees it only after the node has begun to act. */
function faultEvent(fault: InjectedFault, endNs: number): StoryEvent {
  const { kind, begins, ends, fromNs, toNs } = fault;
  const end = toNs <= endNs || (kind === 'kill' && toNs < Infinity) ? ends : undefined;
  const sentence = { en: `${begins.en}${end?.en ?? ''}.`, zh: `${begins.zh}${end?.zh ?? ''}。` };
  return { atNs: fromNs, describe: () => ({ sentence }) };
}

/**
 * Returns when the evidence begins. A stall begins with the last acknowledged write. An exit, or a loss of state in a
 * restart, begins with the start of that process.
 */
export function evidenceStartNs(
  evidence: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  { operations, periods }: Facts,
): number {
  const lastDownNs = (node: NodeId | undefined, atNs: number): number =>
    periods.findLast(({ fromNs, down }) => fromNs < atNs && down.has(node ?? ''))?.fromNs ?? atNs;
  const isAboutRestart =
    violation !== undefined &&
    (violation.details?.line?.raft === 'start' || raftRules[violation.rule].needsRestart === true);
  return Math.min(
    ...evidence.map(({ atNs, operation, exited, isLast, mark }) => {
      if (isLast === true)
        return (
          operations.findLast(({ completion, endNs }) => endNs < atNs && hasWritten(completion))?.startNs ?? 0
        );
      if (mark === 'violation')
        return operation?.startNs ?? (isAboutRestart ? lastDownNs(violation.node, atNs) : atNs);
      return operation?.startNs ?? lastDownNs(exited, atNs);
    }),
  );
}
