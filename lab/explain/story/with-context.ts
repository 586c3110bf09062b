/**
 * Adds faults, elections and snapshot installs to the evidence of a failure, and says which of them a screen must
 * keep. Nothing here guesses what mattered. A shrunk run shows all its faults, and any other run those that were
 * active during the evidence.
 */
import { type Election, type StoryEvent, electionsIn } from './story-events.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { type InjectedFault, faultsIn } from './faults.ts';
import type { LocatedViolation } from './locate-violation.ts';
import { installsIn } from '../../check/facts/installs.ts';
import { ContextScope } from './context-scope.ts';
import { nodeChange, withStart } from './step-text.ts';
import { tracesIn } from '../../check/invariants/messages/message-traces.ts';

export function withContext(
  evidence: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  facts: Facts,
): readonly StoryEvent[] {
  const scope = new ContextScope(evidence, violation, facts);
  const [sinceNs, endNs] = [scope.contextFromNs, scope.toNs];
  const observed = [
    ...leadersOf(evidence, violation, facts).map((election) => ({ ...election, isKey: true })),
    ...lastInstalls(evidence, sinceNs, scope, facts),
  ];
  const barriers = [...observed, ...evidence].flatMap(({ atNs, span }) => [atNs, span?.fromNs ?? atNs]);
  const faults = faultsIn(facts, barriers).filter(({ fromNs }) => fromNs <= endNs);
  // An exit in the evidence is also a downtime. It is shown once, with the restart if the story goes on after that.
  const downtimeOf = ({ exited = '', atNs }: StoryEvent): InjectedFault | undefined =>
    faults.find(({ kind, nodes, fromNs }) => kind === 'kill' && fromNs === atNs && nodes.includes(exited));
  const exits = new Set(evidence.map(downtimeOf));
  // In virtual time, a fault begins at the very time of the event that it waited for.
  const shownFaults = faults
    .filter((fault) => fault.fromNs < endNs && !exits.has(fault))
    .flatMap((fault): StoryEvent | [] => {
      const isKey = scope.hasFault(fault);
      return isKey || fault.toNs >= sinceNs ? { ...faultEvent(fault, endNs), isFault: true, isKey } : [];
    });
  return [
    ...observed,
    ...evidence.map((event): StoryEvent => {
      const downtime = event.mark === 'symptom' ? downtimeOf(event) : undefined;
      return {
        ...withStartIfEarlier(event, shownFaults),
        ...(downtime && downtime.toNs <= endNs && faultEvent(downtime, endNs)),
        isEvidence: true,
        isKey: true,
      };
    }),
    ...shownFaults,
  ].toSorted((a, b) => a.atNs - b.atNs);
}

/** Without its start, a slow request would seem to follow a fault that it preceded. */
function withStartIfEarlier(event: StoryEvent, faults: readonly StoryEvent[]): StoryEvent {
  const startNs = event.operation?.startNs ?? Infinity;
  return faults.some(({ atNs }) => startNs < atNs && atNs < event.atNs)
    ? { ...event, describe: (moment) => withStart(event.describe(moment), startNs) }
    : event;
}

/** Returns the last election before each event of the evidence. */
function leadersOf(
  evidence: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  facts: Facts,
): Election[] {
  const line = violation?.details?.line;
  // An election that is itself the violation already has its event.
  const isOwn = ({ nodes: [node], term, atNs }: Election): boolean =>
    node === violation?.node && (line?.raft === 'leader' ? line.term === term : atNs === violation.atNs);
  const elections = electionsIn(facts, tracesIn(facts)).filter((election) => !isOwn(election));
  return [...new Set(evidence.flatMap(({ atNs }) => elections.findLast((each) => each.atNs <= atNs) ?? []))];
}

/** The state that a node reports builds on its last install, however long ago that was. */
function lastInstalls(
  evidence: readonly StoryEvent[],
  sinceNs: number,
  scope: ContextScope,
  facts: Facts,
): StoryEvent[] {
  const reporters = new Set(evidence.map(({ reporter }) => reporter));
  const installs = installsIn({ ...facts, traces: tracesIn(facts) }).filter(
    ({ node, atNs }) => atNs <= scope.toNs && (atNs >= sinceNs || reporters.has(node)),
  );
  return [...new Map(installs.map(({ node, atNs }) => [node, atNs]))].map(([node, atNs]) => ({
    atNs,
    nodes: [node],
    describe: () => nodeChange('installed', node),
    isInstall: true,
    isKey: reporters.has(node) || scope.has([node], { fromNs: atNs, toNs: atNs }),
  }));
}

/** A restart is always mentioned, because the lab sees it only after the node has begun to act. */
function faultEvent(fault: InjectedFault, endNs: number): StoryEvent {
  const { kind, nodes, begins, ends, label, fromNs, activeNs = fromNs, toNs } = fault;
  const end = toNs <= endNs || (kind === 'kill' && toNs < Infinity) ? ends : undefined;
  const sentence = { en: `${begins.en}${end?.en ?? ''}.`, zh: `${begins.zh}${end?.zh ?? ''}。` };
  return {
    atNs: fromNs,
    momentNs: activeNs,
    nodes,
    span: { fromNs, toNs: Math.min(toNs, endNs) },
    describe: () => ({ sentence, label }),
  };
}
