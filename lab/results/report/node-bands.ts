/** Computes each node's role and state over time from its `GET /status` responses and the injected faults. */
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Uptime, PartialPoll } from '../../check/facts/polls.ts';
import { injectedSteps } from '../../check/facts/steps.ts';
import { pausesNodes } from '../../formats/plan/plan.ts';

export interface NodeBand {
  readonly state: Status['role'] | 'up' | 'down' | 'paused';
  readonly term: number;
  readonly fromNs: number;
  readonly toNs: number;
}

/**
 * If a node reports no status for longer than this, the timeline leaves the node's role blank for that time.
 */
const silentAfterNs = 1_500_000_000;
const shownAfterLastResponseNs = 150_000_000;

/**
 * Returns, for each node, the time intervals (bands) in which its role and term were constant, in
 * chronological order. A reported status is assumed to hold until the node reports again, is paused or exits.
 */
export function nodeBands({
  plan,
  polls,
  partialPolls,
  lives,
  steps,
  endNs,
}: Facts): ReadonlyMap<NodeId, readonly NodeBand[]> {
  const pauses = injectedSteps(steps).filter(({ fault }) => pausesNodes(fault));
  return new Map(
    plan.nodes.map((node) => {
      const paused = pauses
        .filter(({ nodes }) => nodes.includes(node))
        .map(({ fromNs, toNs }): NodeBand => ({ state: 'paused', term: 0, fromNs, toNs }));
      const silent = [...paused, ...downBands(lives.get(node) ?? [], endNs)];
      const own = [...polls, ...partialPolls]
        .filter((poll) => poll.node === node)
        .sort((a, b) => a.answeredNs - b.answeredNs);
      const bands = [...roleBands(own, silent, endNs), ...silent];
      return [node, bands.toSorted((a, b) => a.fromNs - b.fromNs)];
    }),
  );
}

function roleBands(polls: readonly PartialPoll[], silent: readonly NodeBand[], endNs: number): NodeBand[] {
  const bands: NodeBand[] = [];
  polls.forEach(({ status, answeredNs }, at) => {
    const nextNs = polls[at + 1]?.answeredNs ?? endNs;
    // A node without a status is polled only once in each incarnation.
    const { role: state = 'up', term = 0, hasStatus = true } = status;
    const validUntilNs =
      hasStatus && nextNs - answeredNs > silentAfterNs ? answeredNs + shownAfterLastResponseNs : nextNs;
    const silencedNs = silent
      .filter((band) => band.toNs > answeredNs && (hasStatus || band.state === 'down'))
      .map((band) => Math.max(band.fromNs, answeredNs));
    const toNs = Math.min(validUntilNs, ...silencedNs);
    const last = bands.at(-1);
    if (last?.state === state && last.term === term && last.toNs === answeredNs)
      bands[bands.length - 1] = { ...last, toNs };
    else if (toNs > answeredNs) bands.push({ state, term, fromNs: answeredNs, toNs });
  });
  return bands;
}

function downBands(lives: readonly Uptime[], endNs: number): NodeBand[] {
  return lives.flatMap((uptime, at): NodeBand[] => {
    const upNs = lives[at + 1]?.fromNs ?? endNs;
    return uptime.toNs >= upNs ? [] : [{ state: 'down', term: 0, fromNs: uptime.toNs, toNs: upNs }];
  });
}
