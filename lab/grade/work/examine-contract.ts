import { planOptionsForAdapter } from '../../cluster/adapters/load-adapter.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Check } from '../../conformance/api/check.ts';
import {
  checksIn,
  clusterToExamine,
  contractSections,
  defaultLimits,
  examine,
  exchange,
  exitCodeOf,
  failureOf,
  featuresIn,
  jsonObjectOf,
  renderFinding,
  type CheckFinding,
} from '../../conformance/api/doctor.ts';
import { inconclusiveOutcome, type CheckResult, type JobOutcome } from './job.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';
import {
  despiteOverload,
  describeOverload,
  startLoadMeter,
  type Load,
  type TimedAttempt,
} from './overload.ts';
import type { Widening } from './calibration.ts';

/**
 * Runs the checks of `raft-lab doctor` for the given contract sections, and records the features that all
 * nodes list in their status. Resolves with undefined if aborted.
 */
export async function examineContract(
  node: NodeUnderTest,
  { factor }: Pick<Widening, 'factor'>,
  signal: AbortSignal,
  sections = contractSections,
): Promise<JobOutcome | undefined> {
  const examined = await examineApi(node, { factor, checks: checksIn(sections) }, signal);
  return examined && contractOutcome(examined);
}

interface Examination {
  /** The factor by which all time limits are extended. */
  readonly factor: number;
  /** All checks by default. */
  readonly checks?: readonly Check[] | undefined;
  /** How long to wait for a leader, before scaling by `factor`. */
  readonly leaderMs?: number;
  readonly stopsAtFailure?: boolean;
  readonly onFinding?: (findings: readonly CheckFinding[]) => void;
}

export interface ExaminedApi {
  readonly findings: readonly CheckFinding[];
  /** The features that all nodes list in their status. */
  readonly features: string[];
}

/** Runs API checks, and repeats them if overload may explain a failure. Resolves with undefined if aborted. */
export function examineApi(
  node: NodeUnderTest,
  examination: Examination,
  signal: AbortSignal,
): Promise<ExaminedApi | 'overloaded' | undefined> {
  return despiteOverload((more) =>
    examineOnce(node, { ...examination, factor: examination.factor * more }, signal),
  );
}

export function contractOutcome(examined: ExaminedApi | 'overloaded'): JobOutcome {
  if (examined === 'overloaded')
    return inconclusiveOutcome('contract', describeOverload('a check ran out of time'));
  const { findings, features } = examined;
  const untried = findings.find((finding) => finding.outcome === 'not-tried' && finding.cause === 'lab');
  return exitCodeOf(findings) === 4 && untried?.outcome === 'not-tried'
    ? inconclusiveOutcome(untried.check, untried.reason)
    : { verdict: 'examined', checks: findings.map(resultOf), features };
}

async function examineOnce(
  node: NodeUnderTest,
  { factor, checks, leaderMs = defaultLimits.leaderMs, stopsAtFailure = false, onFinding }: Examination,
  signal: AbortSignal,
): Promise<TimedAttempt<ExaminedApi | undefined>> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, node, {
    ...gradedClusterOptions({ factor }),
    ...(await planOptionsForAdapter(node.choice.adapter)).times,
    env: node.env,
  });
  const baseLimits = Object.entries({ ...defaultLimits, leaderMs });
  const limits = Object.fromEntries(baseLimits.map(([name, ms]) => [name, ms * factor]));
  const findings: CheckFinding[] = [];
  const timeouts: Load[] = [];
  using meter = startLoadMeter(cluster);
  for await (const finding of examine(cluster, { limits, checks, signal })) {
    const load = meter.lap();
    findings.push(finding);
    onFinding?.(findings);
    if (mayBeTimeout(finding, load.ms, Math.min(leaderMs, defaultLimits.callMs))) timeouts.push(load);
    if (stopsAtFailure && finding.outcome === 'fail') break;
  }
  if (signal.aborted) return { result: undefined, timeouts: [] };
  if (exitCodeOf(findings) === 4) return { result: { findings, features: [] }, timeouts: [] };
  const statuses = await statusesOf(cluster, factor);
  // If all status requests timed out, record a timeout, so that the grader checks whether the machine was
  // overloaded. Otherwise the node would seem to support no features, and would lose every rubric item that
  // requires one.
  if (statuses.every(({ outcome }) => outcome.kind === 'none' && outcome.code === 'timeout'))
    timeouts.push(meter.lap());
  const features = [...featuresIn(statuses.filter((status) => jsonObjectOf(status) !== undefined))];
  return { result: { findings, features }, timeouts };
}

const serverError = 500;

/**
 * Returns whether a slow machine could explain why a check did not pass. That is the case if the check hit a
 * time limit, or if the node's last response was "no leader" or "outcome unknown". Any other wrong response
 * that came in time would be wrong on a fast machine too.
 */
function mayBeTimeout(finding: CheckFinding, ms: number, limitMs: number): boolean {
  if (finding.outcome === 'pass') return false;
  if (finding.outcome === 'not-tried') return ms >= limitMs;
  const last = finding.exchanges.at(-1)?.outcome;
  return ms >= limitMs || (last?.kind === 'answer' && last.answer.status > serverError);
}

function resultOf(finding: CheckFinding): CheckResult {
  const { check, says, link, outcome } = finding;
  return {
    check,
    says,
    section: link.slice(link.indexOf('#') + 1),
    outcome,
    ...(finding.outcome === 'not-tried' ? { cause: finding.cause } : {}),
    ...(finding.outcome === 'not-tried' && finding.cause === 'impossible'
      ? { skipped: { reason: finding.reason, remedy: finding.remedy } }
      : {}),
    ...(finding.outcome === 'pass' ? { examined: finding.examined } : {}),
    text: renderFinding(finding),
    ...(finding.outcome === 'fail' ? { failure: failureOf(finding) } : {}),
  };
}

function statusesOf(cluster: Cluster, factor: number) {
  const request = { method: 'GET', path: '/status', timeoutMs: factor * defaultLimits.callMs } as const;
  return Promise.all(
    cluster.nodes.map((node) => exchange(node, cluster.endpoint(node, 'observer'), request)),
  );
}
