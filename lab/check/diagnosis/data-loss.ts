/** Counts the acknowledged writes that nodes have lost, and lists what happened to those nodes at the time. */
import { lostWrites, toOperations, type LostWrite, type RegisterOperation } from '@raft-lab/workloads';
import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import { describeFault } from '../../formats/plan/describe-fault.ts';
import { impairsNodes, restartsNodes } from '../../formats/plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { injectedSteps } from '../facts/steps.ts';
import { listed, seconds } from '../format.ts';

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

/** Returns how much was lost and where, and when. */
export function describeDataLoss(facts: Facts): readonly [extent: string, timing: string] | readonly [] {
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
  return [extent, describeTiming(facts, losses)];
}

/** Describes the loss with the shortest span in which its node restored its state, or else the first one. */
function describeTiming(facts: Facts, losses: readonly Loss[]): string {
  const first = losses.reduce((a, b) => (b.toNs < a.toNs ? b : a));
  const { node } = first;
  const restores = restoresOf(facts, [node]);
  const shortest = losses
    .filter((each) => each.node === node && within(restores, each).length > 0)
    .toSorted((a, b) => b.fromNs - a.fromNs)[0];
  const loss = shortest ?? first;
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
  const span = `${loss.key} was last seen at ${seconds(loss.fromNs)}, and ${node} missed it at ${seconds(loss.toNs)}${leader === undefined ? '' : `, while ${leader} led`}`;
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
  const installs = nodes.flatMap((node) =>
    (facts.pollsByNode.get(node) ?? []).flatMap(({ status, life }, at, polls) => {
      const before = polls[at - 1];
      const known = before?.life === life ? before?.status.snapshotsInstalled : 0;
      if (before === undefined || life === undefined || (status.snapshotsInstalled ?? 0) <= (known ?? 0))
        return [];
      const index = status.snapshotIndex === undefined ? '' : ` up to index ${status.snapshotIndex}`;
      // The poll that shows the install may come after the read that missed the write.
      const upNs = facts.lives.get(node)?.find((uptime) => uptime.life === life)?.fromNs ?? 0;
      return { atNs: Math.max(before.askedNs, upNs), text: `${node} installed a snapshot${index}` };
    }),
  );
  return [...faultsOf({ steps }), ...installs];
}

function faultsOf({ steps }: Pick<Facts, 'steps'>): Incident[] {
  return injectedSteps(steps)
    .filter(({ fault }) => impairsNodes(fault) || fault.kind === 'snapshot' || fault.kind === 'membership')
    .map(({ fault, nodes, fromNs }) => ({ atNs: fromNs, text: describeFault(fault, nodes) }));
}
