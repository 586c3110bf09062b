import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { editOf, type Edit } from './edit.ts';
import {
  noLeader,
  noSpare,
  skipped,
  type RequestOutcome,
  type Context,
  type Nemesis,
  type Resolution,
  type View,
} from './nemesis.ts';
import { missingFeature, resolveTarget } from './targets.ts';

type Change = Extract<Fault, { kind: 'membership' }>;

/**
 * How long a new node's start is delayed for the leader to compact its log, so that the node needs a
 * snapshot.
 */
const compactedWithinMs = 5_000;
const lookEveryMs = 20;
/** How often a step that targets the leader is retried if leadership moved before the change was accepted. */
const asksAgainMax = 2;

/**
 * Changes the membership while clients and other faults are active, and reverts the change when the step
 * ends. The step's nodes are the removed or demoted ones, followed by the joining spare.
 */
export const membership: Nemesis<Change> = {
  resolve(fault, view, random): Resolution {
    const leaving = fault.change === 'add' ? [] : resolveTarget(fault.target, withoutGuests(view), random);
    if ('reason' in leaving) return leaving;
    const coming = fault.change === 'add' || fault.change === 'replace' ? view.spares.slice(0, 1) : [];
    if (coming.length === 0 && fault.change !== 'remove' && fault.change !== 'demote') return noSpare;
    if (leaving.length - coming.length >= view.voters.length)
      return skipped('no-voter-left', 'no voter would be left');
    if (view.leader === null) return noLeader;
    const isJoint = leaving.length + coming.length > 1;
    return (
      missingFeature(view, [view.leader], 'membership') ??
      (isJoint ? missingFeature(view, [view.leader], 'joint') : undefined) ?? {
        kind: 'resolved',
        nodes: [...leaving, ...coming],
        rules: [],
      }
    );
  },
  async begin({ step, fault, nodes }, context) {
    const { leaving, coming } = parted(fault, nodes);
    await Promise.all(coming.map((node) => bringUp(node, context)));
    let chosen = leaving;
    let askedLast: NodeId | undefined;
    const ask = (): Promise<RequestOutcome> =>
      context.operator.change(step, (leader, isFree) => {
        // Target the leader at the time of the request, not the leader when the step started.
        if (fault.target === 'leader' && isFree) chosen = [leader];
        askedLast = leader;
        return there(fault, chosen, coming);
      });
    const hasMoved = (): boolean =>
      fault.target === 'leader' && askedLast !== undefined && !chosen.includes(askedLast);
    let outcome = await ask();
    // Leadership moved while the request was pending, so the new leader removed the old one. Revert that
    // change, and request the removal of the current leader.
    for (let again = 0; again < asksAgainMax && hasMoved(); again += 1) {
      if (outcome.kind !== 'done' || fault.stays === true) break;
      await membership.end({ step, fault, nodes: chosen, rules: [] }, context);
      outcome = await ask();
    }
    const now = [...chosen, ...coming];
    return outcome.kind === 'done' ? { nodes: now } : { nodes: now, givenUp: outcome.reason };
  },
  async end({ step, fault, nodes }, { operator, view }) {
    if (fault.stays === true) return;
    const { leaving, coming } = parted(fault, nodes);
    // The removed leader may have been a spare, which must not return as a voter.
    const { spares } = view();
    const away = leaving.filter((node) => spares.includes(node));
    const back = leaving.filter((node) => !spares.includes(node));
    const everyone = new Map([...editOf(back, 'voter'), ...editOf([...away, ...coming], 'outside')]);
    await operator.change(step, () => everyone);
  },
};

/**
 * Hides nodes that another step has added. If this step removed one, it could add the node back as a voter
 * after the other step has removed it for good.
 */
function withoutGuests(view: View): View {
  return { ...view, voters: view.voters.filter((node) => !view.guests.includes(node)) };
}

interface Movers {
  readonly leaving: readonly NodeId[];
  readonly coming: readonly NodeId[];
}

function parted({ change }: Change, nodes: readonly NodeId[]): Movers {
  switch (change) {
    case 'add':
      return { leaving: [], coming: nodes };
    case 'replace':
      return { leaving: nodes.slice(0, -1), coming: nodes.slice(-1) };
    case 'remove':
    case 'demote':
      return { leaving: nodes, coming: [] };
  }
}

function there({ change }: Change, leaving: readonly NodeId[], coming: readonly NodeId[]): Edit {
  const place = change === 'demote' ? 'learner' : 'outside';
  return new Map([...editOf(leaving, place), ...editOf(coming, 'voter')]);
}

/** Starts a spare that has never run, once the leader has compacted the start of its log. */
async function bringUp(node: NodeId, { control, view, snapshotEntries, sleep }: Context): Promise<void> {
  if (view().nodes.includes(node)) return;
  const hasDropped = (): boolean => {
    const now = view();
    const status = now.leader === null ? undefined : now.status(now.leader);
    if (status === undefined) return false;
    return status.snapshotIndex === undefined || status.snapshotIndex > snapshotEntries;
  };
  for (let waitedMs = 0; waitedMs < compactedWithinMs && !hasDropped(); waitedMs += lookEveryMs)
    await sleep(lookEveryMs);
  await control.start(node);
}
