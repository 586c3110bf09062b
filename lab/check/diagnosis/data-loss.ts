/** Counts the acknowledged writes that nodes have lost, and lists what happened to those nodes at the time. */
import { lostWrites, toOperations, type LostWrite, type RegisterOperation } from '@raft-lab/workloads';
import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import { describeFault } from '../../formats/plan/describe-fault.ts';
import { impairsNodes, restartsNodes } from '../../formats/plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import { installsIn } from '../facts/installs.ts';
import type { Span } from '../facts/periods.ts';
import { injectedSteps } from '../facts/steps.ts';
import { legible, listed, seconds } from '../format.ts';

/** A write that one node has lost. The span lasts from the last sign of the write until the node first missed it. */
interface Loss extends Span {
  readonly node: NodeId;
  readonly key: string;
  readonly isCorrupt: boolean;
}

export interface DataLoss {
  /** The number of keys whose only write was acknowledged. */
  readonly acknowledged: number;
  readonly losses: readonly Loss[];
  /** Whether some node served all keys. Otherwise, more writes may be lost. */
  readonly isComplete: boolean;
}

interface Incident {
  readonly atNs: number;
  readonly text: string;
}

const incidentsMax = 3;

/** Only a node that had caught up can show a loss. Any other miss may be a stale read. */
export function dataLossIn({ history }: Facts): DataLoss | undefined {
  const readBacks = history.filter((event) => event.f === 'read-back');
  if (readBacks.length === 0) return undefined;
  const sinceNs = Math.min(...readBacks.map(({ value }) => value.since));
  const events = history.filter(isClientEvent);
  const { acknowledged, lost } = lostWrites(toOperations(events));
  if (lost.length === 0) return undefined;
  const byIndex = new Map(events.map((event) => [event.index, event]));
  const behind = readBacks.filter(({ value }) => value.isBehind === true).map(({ node }) => node);
  const losses = lost
    .flatMap((write) => lossesOf(write, byIndex, sinceNs))
    .filter(({ node }) => !behind.includes(node));
  const isComplete = readBacks.some(
    ({ node, value }) => value.unread === 0 && losses.some((loss) => loss.node === node),
  );
  return losses.length === 0 ? undefined : { acknowledged, losses, isComplete };
}

function lossesOf(
  { write, misses, hits }: LostWrite,
  events: ReadonlyMap<number, ClientEvent>,
  sinceNs: number,
): Loss[] {
  const nodeOf = ({ call }: RegisterOperation): NodeId => events.get(call)?.node ?? '';
  const timeOf = (index: number): number => events.get(index)?.time ?? 0;
  return [...Map.groupBy(misses, nodeOf)].flatMap(([node, reads]) => {
    const [first, last] = [reads[0], reads.at(-1)];
    if (first === undefined || last === undefined || timeOf(last.call) < sinceNs) return [];
    const seen = hits.findLast((hit) => nodeOf(hit) === node && hit.return < first.call) ?? write;
    const isCorrupt = last.output?.value !== null;
    return {
      node,
      key: write.input.key,
      isCorrupt,
      fromNs: timeOf(seen.call),
      toNs: timeOf(first.return),
    };
  });
}

/** Returns a sentence on how much was lost and where. If `shownKey` was lost, a second one says when. */
export function describeDataLoss(facts: Facts, shownKey: string | undefined): readonly string[] {
  const found = dataLossIn(facts);
  if (found === undefined) return [];
  const { acknowledged, losses, isComplete } = found;
  const keysOf = (some: readonly Loss[]): number => new Set(some.map(({ key }) => key)).size;
  const corrupt = keysOf(losses.filter(({ isCorrupt }) => isCorrupt));
  const nodes = [...Map.groupBy(losses, ({ node }) => node)].toSorted(([a], [b]) => a.localeCompare(b));
  const count = keysOf(losses);
  const extent =
    `${isComplete ? '' : 'At least '}${count} of ${acknowledged} acknowledged writes to write-once keys ${count === 1 ? 'is' : 'are'} lost` +
    `${corrupt === 0 ? '' : ` (${corrupt} with a wrong value)`}, in reads through ${listed(nodes.map(([node, { length }]) => `${node} (${length})`))}.`;
  const [first] = losses.filter(({ key }) => key === shownKey).toSorted((a, b) => a.toNs - b.toNs);
  return first === undefined ? [extent] : [extent, describeTiming(facts, first)];
}

function describeTiming(facts: Facts, loss: Loss): string {
  const { node } = loss;
  const restores = restoresOf(facts, [node]);
  // A node that forwards reads shows the state of the leader, which may have lost the write earlier.
  const leader = facts.polls.findLast(
    ({ answeredNs, status }) => answeredNs <= loss.toNs && status.role === 'leader',
  )?.node;
  const ofLeader = restoresOf(facts, leader === undefined ? facts.plan.nodes : [leader]);
  const [incidents = []] = [
    within(restores, loss),
    within(ofLeader, { ...loss, fromNs: 0 }),
    within(faultsOf(facts), loss),
  ].filter(({ length }) => length > 0);
  const latest = incidents.toSorted((a, b) => a.atNs - b.atNs).slice(-incidentsMax);
  const span = `${legible(loss.key)} was last seen at ${seconds(loss.fromNs)}, and ${node} missed it at ${seconds(loss.toNs)}${leader === undefined ? '' : `, while ${leader} led`}`;
  if (latest.length === 0) return `${span}. The lab saw no fault and no snapshot install in between.`;
  return `${span}. Before that: ${latest.map(({ atNs, text }) => `${text} (${seconds(atNs)})`).join('; ')}.`;
}

function within(incidents: readonly Incident[], { fromNs, toNs }: Span): Incident[] {
  return incidents.filter(({ atNs }) => atNs >= fromNs && atNs <= toNs);
}

/** Returns the restarts and snapshot installs, in which the nodes rebuilt their state. */
function restoresOf(facts: Facts, nodes: readonly NodeId[]): Incident[] {
  const steps = facts.steps.filter(
    (step) => restartsNodes(step.fault) && step.nodes.some((node) => nodes.includes(node)),
  );
  const installs = installsIn(facts)
    .filter(({ node }) => nodes.includes(node))
    .map(({ node, atNs, index }) => ({
      atNs,
      text: `${node} installed a snapshot${index === undefined ? '' : ` up to index ${index}`}`,
    }));
  return [...faultsOf({ steps }), ...installs];
}

function faultsOf({ steps }: Pick<Facts, 'steps'>): Incident[] {
  return injectedSteps(steps)
    .filter(({ fault }) => impairsNodes(fault) || fault.kind === 'snapshot' || fault.kind === 'membership')
    .map(({ fault, nodes, fromNs }) => ({ atNs: fromNs, text: describeFault(fault, nodes) }));
}
