import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { editOf, type MembershipEdit } from './edit.ts';
import {
  noLeader,
  noSpare,
  skipped,
  type Context,
  type Nemesis,
  type RequestOutcome,
  type Resolution,
  type NemesisView,
} from './nemesis.ts';
import { missingFeature, resolveTarget } from './targets.ts';

type Change = Extract<Fault, { kind: 'membership' }>;

/**
 * The longest time to wait for the leader to compact its log before a new node is started. After compaction,
 * the new node can catch up only from a snapshot.
 */
const compactedWithinMs = 5_000;
/** A poll sends no request, so it can be several times as frequent as the observer's. */
const pollIntervalMs = 20;
/**
 * The maximum number of retries of a membership change that targets the leader. The change is retried if
 * another node became leader before the change was accepted.
 */
const retriesMax = 2;
const noRejoin: Resolution = {
  ...skipped(
    'missing-feature',
    'a removed node may not rejoin; set "stays" in the fault, or "rejoin" in the adapter',
  ),
  isFinal: true,
};

/**
 * Changes the membership while clients and other faults are active, and reverts the change when the plan step
 * ends. `nodes` lists the removed or demoted nodes first, and then the spare node that joins, if any.
 */
export const membership: Nemesis<Change> = {
  resolve(fault, view, random): Resolution {
    const { rejoins, needed } = view.memberLimits ?? {};
    const isNeeded = (node: NodeId | null): boolean => node !== null && needed?.has(node) === true;
    if (rejoins === false && fault.change !== 'add' && fault.stays !== true) return noRejoin;
    const target = fault.target === 'leader' && isNeeded(view.leader) ? 'followers:1' : fault.target;
    const { voters } = withoutTemporaryMembers(view);
    const candidates = { ...view, voters: voters.filter((node) => !isNeeded(node)) };
    const leaving = fault.change === 'add' ? [] : resolveTarget(target, candidates, random);
    if ('reason' in leaving) return leaving;
    const joining = fault.change === 'add' || fault.change === 'replace' ? view.spares.slice(0, 1) : [];
    if (joining.length === 0 && fault.change !== 'remove' && fault.change !== 'demote') return noSpare;
    if (leaving.length - joining.length >= view.voters.length)
      return skipped('no-voter-left', 'no voter would be left');
    const remark = target !== fault.target && {
      remark: `the adapter needs the leader ${view.leader}, so a follower takes its place`,
    };
    const resolved: Resolution = { kind: 'resolved', nodes: [...leaving, ...joining], rules: [], ...remark };
    const isJoint = leaving.length + joining.length > 1;
    // A store's later removals rely on its earlier additions, so the operator waits for the election instead.
    if (view.leader === null) return view.memberLimits === undefined || isJoint ? noLeader : resolved;
    return (
      missingFeature(view, [view.leader], 'membership') ??
      (isJoint ? missingFeature(view, [view.leader], 'joint') : undefined) ??
      resolved
    );
  },
  async begin({ step, fault, nodes }, context) {
    const { leaving, joining } = splitTargets(fault, nodes);
    await context.delaySchedule(Promise.all(joining.map((node) => bringUp(node, context))));
    if (fault.keepsRunning === true)
      for (const node of leaving) await context.control.keepRemoved(node, true);
    // A store may refuse to remove its leader, so the target stays the same after an election.
    const followsLeader = fault.target === 'leader' && context.view().memberLimits === undefined;
    let chosen = leaving;
    let lastRecipient: NodeId | undefined;
    const request = (): Promise<RequestOutcome> =>
      fault.once === true
        ? context.operator.changeOnce(step, editFor(fault, leaving, joining))
        : context.operator.change(step, (leader, isFree) => {
            // Target the leader at the time of the request, not the leader when the step started.
            if (followsLeader && isFree) chosen = [leader];
            lastRecipient = leader;
            return editFor(fault, chosen, joining);
          });
    const hasMoved = (): boolean =>
      followsLeader && lastRecipient !== undefined && !chosen.includes(lastRecipient);
    let outcome = await request();
    // If leadership moved while the request was in flight, the removed node was no longer the leader. In that
    // case, revert the change, and request the removal of the current leader.
    for (let again = 0; again < retriesMax && hasMoved(); again += 1) {
      if (outcome.kind !== 'done' || fault.stays === true) break;
      await membership.end({ step, fault, nodes: chosen, rules: [] }, context);
      outcome = await request();
    }
    const now = [...chosen, ...joining];
    return outcome.kind === 'done' ? { nodes: now } : { nodes: now, givenUp: outcome.reason };
  },
  async end({ step, fault, nodes }, { operator, control, view }) {
    if (fault.keepsRunning === true) for (const node of nodes) await control.keepRemoved(node, false);
    if (fault.stays === true) return;
    const { leaving, joining } = splitTargets(fault, nodes);
    // If the step removed the leader, that leader may have been a spare node, which was a member only
    // temporarily. Do not add such a node back as a voter.
    const { spares } = view();
    const away = leaving.filter((node) => spares.includes(node));
    const back = leaving.filter((node) => !spares.includes(node));
    const everyone = new Map([...editOf(back, 'voter'), ...editOf([...away, ...joining], 'outside')]);
    await operator.change(step, () => everyone, everyone);
  },
};

/**
 * Returns the view without the voters that another plan step has added temporarily. This step must not remove
 * such a voter, because it would add the voter back when it ends. By then, the other step may have removed
 * that voter for good.
 */
function withoutTemporaryMembers(view: NemesisView): NemesisView {
  return { ...view, voters: view.voters.filter((node) => !view.temporaryMembers.includes(node)) };
}

interface ChangeTargets {
  readonly leaving: readonly NodeId[];
  readonly joining: readonly NodeId[];
}

export function splitTargets({ change }: Change, nodes: readonly NodeId[]): ChangeTargets {
  switch (change) {
    case 'add':
      return { leaving: [], joining: nodes };
    case 'replace':
      return { leaving: nodes.slice(0, -1), joining: nodes.slice(-1) };
    case 'remove':
    case 'demote':
      return { leaving: nodes, joining: [] };
  }
}

function editFor(
  { change, learner }: Change,
  leaving: readonly NodeId[],
  joining: readonly NodeId[],
): MembershipEdit {
  const role = change === 'demote' ? 'learner' : 'outside';
  return new Map([...editOf(leaving, role), ...editOf(joining, learner === true ? 'learner' : 'voter')]);
}

/**
 * Starts a spare node, unless that node has run before. A step with a fixed time first waits a while for the
 * leader to compact the log, so that the spare node needs a snapshot.
 */
async function bringUp(
  node: NodeId,
  { control, view, snapshotEntries, sleep, isTriggered }: Context,
): Promise<void> {
  if (view().nodes.includes(node)) return;
  const hasDropped = (): boolean => {
    const now = view();
    const status = now.leader === null ? undefined : now.status(now.leader);
    if (status === undefined) return false;
    return status.snapshotIndex === undefined || status.snapshotIndex > snapshotEntries;
  };
  const waitMs = isTriggered === true || view().memberLimits !== undefined ? 0 : compactedWithinMs;
  for (let waitedMs = 0; waitedMs < waitMs && !hasDropped(); waitedMs += pollIntervalMs)
    await sleep(pollIntervalMs);
  await control.start(node);
}
