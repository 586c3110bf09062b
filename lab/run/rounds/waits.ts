/** What a round can wait for, and how the lab observes each. */
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { RunContext } from '../run-context.ts';
import type { Triggers } from '../triggers.ts';
import type { RoundFaults } from './faults.ts';
import type { LastingLatency } from './lasting-latency.ts';
import { missed, unconfirmed, type Miss } from './miss.ts';
import type { Names } from './names.ts';
import type { RoundOperations } from './operations.ts';
import { untilPrinted } from './until-printed.ts';
import { untilProgress } from './until-progress.ts';
import { untilTraffic } from './until-traffic.ts';
import type { WaitScope } from './wait-scope.ts';
import type { Watch } from './watch.ts';

export interface RoundTools {
  readonly context: RunContext;
  readonly triggers: Triggers;
  readonly watch: Watch;
  readonly faults: RoundFaults;
  readonly latency: LastingLatency;
  readonly operations: RoundOperations;
}

type Wait = ActionOf<'wait'>;
type IndexField = Extract<keyof Status, `${string}Index`>;

/** A wait's limit is about this multiple of the time that its event usually takes. */
export const limitPerUsualTime = 4;
/** A leader backs off from a follower that was unreachable. */
const storeCatchUpMs = 15_000;

export const noRoles = unconfirmed('the status does not say which node leads');

/** @param sinceNs events count from this time on, because they may come while a fault is still being injected */
export async function waitFor(
  tools: RoundTools,
  names: Names,
  wait: Wait,
  sinceNs: number,
): Promise<Miss | undefined> {
  const { context, faults, operations } = tools;
  const { observer, plan } = context;
  if (wait.until === 'done') return faults.untilDone(wait.withinMs);
  if (wait.until === 'progress') return untilProgress(context);
  const isElection = wait.until === 'leader' || wait.until === 'leads';
  const withinMs = wait.withinMs ?? (isElection ? context.recoveryLimitMs : usualLimitMs(context));
  const nodes = wait.nodes === undefined ? plan.nodes : names.resolve(wait.nodes);
  if (isElection && !observer.hasSeen.leader)
    return (await operations.perform({ f: 'write', at: 'leader' }, names)) ?? noRoles;
  const result = await observe(tools, names, { ...wait, until: wait.until }, { nodes, sinceNs, withinMs });
  if (typeof result === 'boolean')
    return result ? undefined : missed(`it did not happen within ${withinMs / 1_000} s`);
  if (result.kind === 'unconfirmed')
    await context.sleep(wait.withinMs === undefined ? plan.electionMs[1] : withinMs / limitPerUsualTime);
  return result;
}

function usualLimitMs({ plan, guarantees }: RunContext): number {
  return Math.max(plan.recoverWithinMs, guarantees.keepsTimeLimits ? 0 : storeCatchUpMs);
}

/** Waits for the damaged nodes to catch up. They owe no progress, so one that does not is a miss, and never a stall. */
export async function untilRepaired({ context, watch }: RoundTools): Promise<Miss | undefined> {
  const { controller } = context;
  const damaged = [...controller.damaged];
  const excuse = 'which a damaged node need not; "try converge" allows that';
  const lost = damaged.find((node) => controller.state(node) === 'lost');
  if (lost !== undefined) return missed(`${lost} did not keep running, ${excuse}`);
  const nodes = damaged.filter((node) => controller.isThere(node));
  if (nodes.length === 0) return undefined;
  const unseen = unreported(context, 'appliedIndex') && unreported(context, 'commitIndex');
  if (unseen !== undefined) return unseen;
  const limitMs = usualLimitMs(context);
  return (await watch.until(caughtUp(context, nodes), limitMs))
    ? undefined
    : missed(`${nodes.join(', ')} did not catch up within ${limitMs / 1_000} s, ${excuse}`);
}

/** Returns whether it happened in time, or why there was no point in waiting. */
async function observe(
  tools: RoundTools,
  names: Names,
  wait: Wait & { until: Exclude<Wait['until'], 'done' | 'progress'> },
  scope: WaitScope,
): Promise<boolean | Miss> {
  const { context, watch, triggers, operations } = tools;
  const { observer, configurations, signal } = context;
  const { nodes, sinceNs, withinMs } = scope;
  const until = (holds: () => boolean): Promise<boolean> => watch.until(holds, withinMs);
  const untilIndexes = (
    one: IndexField,
    other: IndexField,
    holds: (one: number, other: number) => boolean,
  ): Miss | Promise<boolean> =>
    unreported(context, one) ??
    unreported(context, other) ??
    until(() =>
      nodes.every((node) => {
        const status = observer.statusSince(node, sinceNs);
        return status !== undefined && holds(status[one] ?? 0, status[other] ?? 0);
      }),
    );
  switch (wait.until) {
    case 'leader':
    case 'leads':
      return until(() => nodes.some((node) => node === observer.leader));
    case 'no-leader':
      return observer.hasSeen.leader ? until(() => observer.leader === null) : noRoles;
    case 'two-candidates':
      return observer.hasSeen.leaderTerm
        ? until(() => observer.hadTwoCandidates(sinceNs))
        : unconfirmed('the status does not have both a role and a term');
    case 'changing':
      return until(() => configurations.possible.length > 1);
    case 'responses':
      return until(() => operations.hasResponses);
    case 'has-uncommitted':
      return untilIndexes('lastLogIndex', 'commitIndex', (last, commit) => last > commit);
    case 'has-snapshot':
      return untilIndexes('snapshotIndex', 'appliedIndex', (snapshot, applied) => snapshot >= applied);
    case 'catches-up':
      return unreported(context, 'appliedIndex') ?? until(caughtUp(context, nodes));
    case 'prints':
    case 'traffic': {
      const receivers = wait.to === undefined ? context.plan.nodes : names.resolve(wait.to);
      const seen = await (wait.until === 'prints'
        ? untilPrinted(context, scope, wait.pattern)
        : untilTraffic(context, scope, receivers, wait));
      if (typeof seen === 'boolean' || 'reason' in seen) return seen;
      names.flow = seen;
      return true;
    }
    default:
      if (
        wait.until === 'installs-snapshot' &&
        observer.seesInstalls &&
        !(triggers.seesMessages && wait.nodes === undefined)
      )
        return untilInstalled(tools, scope);
      if (!triggers.seesMessages)
        return unconfirmed(wait.until === 'installs-snapshot' ? installsUnseen : notCaptured);
      names.event =
        triggers.latest(wait.until, nodes, sinceNs) ??
        (await triggers.next([wait.until], nodes, withinMs, signal));
      return names.event !== undefined;
  }
}

export const notCaptured = 'the messages are not captured';
const installsUnseen = 'neither snapshotInstallLine nor snapshotsInstalled shows a snapshot install';

async function untilInstalled(
  { context, watch }: RoundTools,
  { nodes, sinceNs, withinMs }: WaitScope,
): Promise<boolean | Miss> {
  const hasInstalled = (): boolean => nodes.some((node) => context.observer.hasInstalled(node, sinceNs));
  const hasCaughtUp =
    unreported(context, 'appliedIndex') === undefined ? caughtUp(context, nodes) : () => false;
  if (!(await watch.until(() => hasInstalled() || hasCaughtUp(), withinMs))) return false;
  // The log line may follow the status.
  return (
    (await watch.until(hasInstalled, context.plan.electionMs[1])) ||
    missed('the node caught up without a snapshot')
  );
}

/** Returns a test of whether the nodes have applied all that any node has applied by now, as far as they report it. */
export function caughtUp({ observer, plan }: RunContext, nodes: readonly NodeId[]): () => boolean {
  const applied = (node: NodeId): number =>
    observer.status(node)?.appliedIndex ?? observer.status(node)?.commitIndex ?? 0;
  const goal = Math.max(...plan.nodes.map(applied));
  return () => nodes.every((node) => applied(node) >= goal);
}

function unreported({ observer, plan }: RunContext, field: keyof Status): Miss | undefined {
  return plan.nodes.some((node) => observer.status(node)?.[field] !== undefined)
    ? undefined
    : unconfirmed(`the status has no ${field}`);
}
