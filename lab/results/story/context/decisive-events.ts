/** Selects the crashes, pauses and snapshot installs of the nodes that are involved in a failure. */
import { nodeOf } from '../../../check/describe-operation.ts';
import type { Facts } from '../../../check/facts/facts.ts';
import { installsIn } from '../../../check/facts/installs.ts';
import type { Span } from '../../../check/facts/periods.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../../formats/history/operations.ts';
import { nodeChange } from '../step-text.ts';
import { isCrash, type Disruption, type StoryEvent } from '../story-events.ts';

/** A crash, a pause or an install of one node. A crash or a pause lasts until the node runs again. */
interface Incident extends Span {
  readonly node: NodeId;
  readonly event: Disruption;
}

type Found = readonly (Incident | undefined)[];

const isInstall = ({ event }: Incident): boolean => event.change === 'installed';
const isPause = ({ event }: Incident): boolean => event.change === 'paused';
const isDown = ({ event }: Incident): boolean => isCrash(event);

/**
 * Returns the most important event first.
 * @param shown the steps that show the failure
 */
export function decisiveEvents(
  shown: readonly StoryEvent[],
  disruptions: readonly Disruption[],
  facts: Facts,
): Disruption[] {
  const endNs = Math.max(...shown.map(({ atNs }) => atNs));
  const incidents = incidentsIn(disruptions, facts).filter(({ fromNs }) => fromNs < endNs);
  const operations = shown.toSorted((a, b) => a.atNs - b.atNs).flatMap(({ operation }) => operation ?? []);
  return [
    ...aroundOperations(operations, incidents, facts),
    ...shown.flatMap((event) =>
      event.isLast === true ? beforeOutage(event, incidents, facts) : beforeState(event, incidents),
    ),
  ].flatMap((incident) => incident?.event ?? []);
}

function incidentsIn(disruptions: readonly Disruption[], facts: Facts): Incident[] {
  const absences = disruptions
    .filter((event) => isCrash(event) || event.change === 'paused')
    .flatMap((event) =>
      event.nodes.map((node): Incident => {
        const back = disruptions.find(
          ({ change, nodes, atNs }) =>
            atNs > event.atNs && (change === 'started' || change === 'resumed') && nodes.includes(node),
        );
        return { node, event, fromNs: event.atNs, toNs: back?.atNs ?? Infinity };
      }),
    );
  const installs = installsIn(facts).map(({ node, atNs }): Incident => ({
    node,
    fromNs: atNs,
    toNs: atNs,
    event: { change: 'installed', nodes: [node], atNs, describe: () => nodeChange('installed', [node]) },
  }));
  return [...absences, ...installs].toSorted((a, b) => a.fromNs - b.fromNs);
}

/** Covers the nodes that may have served the last response, and those that acknowledged or missed the last write. */
function aroundOperations(
  operations: readonly Operation[],
  incidents: readonly Incident[],
  facts: Facts,
): Found {
  const last = operations.at(-1);
  if (last === undefined) return [];
  const write =
    operations.findLast((each) => each !== last && hasWritten(each.completion)) ?? operations[0] ?? last;
  const since = incidents.filter(({ toNs }) => toNs > write.startNs);
  const of = (id: NodeId, some: readonly Incident[] = since): Incident[] =>
    some.filter(({ node }) => node === id);
  const ofServers = serversOf(last, facts).flatMap((node) => {
    const crash = of(node).findLast(isDown);
    // A restart reads what an install has left on the disk, even if the install came before the write.
    const install = of(node, crash === undefined ? since : incidents).findLast(isInstall);
    return [install, crash, of(node).findLast(isPause)];
  });
  return [
    ...ofServers,
    ...serversOf(write, facts).map((node) => of(node).find((each) => !isInstall(each))),
    ...since.filter((each) => !isInstall(each) && each.fromNs < write.endNs),
  ];
}

/** A node may forward a request to its leader. Without a known leader, that can be any node. */
function serversOf(operation: Operation, { polls, partialPolls, plan }: Facts): NodeId[] {
  const own = nodeOf(operation);
  const reports = polls.length > 0 ? polls : partialPolls;
  const before = reports.filter(({ answeredNs }) => answeredNs <= operation.endNs);
  const leader =
    before.findLast(({ node }) => node === own)?.status.leader ??
    before.findLast(({ status }) => status.role === 'leader')?.node;
  return [own, ...(leader === undefined ? plan.nodes : [leader])];
}

/** Finds the first crash or pause since the last successful write, and the last install since then. */
function beforeOutage({ atNs }: StoryEvent, incidents: readonly Incident[], { operations }: Facts): Found {
  const write = operations.findLast(({ completion, endNs }) => endNs < atNs && hasWritten(completion));
  const since = incidents.filter(({ toNs }) => toNs > (write?.startNs ?? 0));
  return [since.find(isDown), since.find(isPause), since.findLast(isInstall)];
}

/** Finds where the state of a node came from, when it reported a wrong status or exited. */
function beforeState({ atNs, reporter, lost }: StoryEvent, incidents: readonly Incident[]): Found {
  const own = incidents.filter(({ node, fromNs }) => node === (reporter ?? lost?.node) && fromNs < atNs);
  const restores = own.filter((each) => !isPause(each));
  const install = restores.slice(-2).findLast(isInstall);
  // `causingFaults` decides whether a crash explains an exit.
  return lost === undefined ? [restores.at(-1), install] : [install, own.slice(-1).find(isPause)];
}
