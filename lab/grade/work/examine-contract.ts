import type { Cluster } from '../../cluster/cluster.ts';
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
 * @param leaderMs how long to wait for a leader, before scaling for a slow machine
 */
export async function examineContract(
  node: NodeUnderTest,
  { factor }: Pick<Widening, 'factor'>,
  signal: AbortSignal,
  sections = contractSections,
  leaderMs = defaultLimits.leaderMs,
): Promise<JobOutcome | undefined> {
  const outcome = await despiteOverload((more) =>
    examineOnce(node, { factor: factor * more, sections, leaderMs }, signal),
  );
  return outcome === 'overloaded'
    ? inconclusiveOutcome('contract', describeOverload('a check ran out of time'))
    : outcome;
}

interface Examination {
  readonly factor: number;
  readonly sections: readonly string[];
  readonly leaderMs: number;
}

async function examineOnce(
  node: NodeUnderTest,
  { factor, sections, leaderMs }: Examination,
  signal: AbortSignal,
): Promise<TimedAttempt<JobOutcome | undefined>> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, node, {
    ...gradedClusterOptions({ factor }),
    env: node.env,
  });
  const baseLimits = Object.entries({ ...defaultLimits, leaderMs });
  const limits = Object.fromEntries(baseLimits.map(([name, ms]) => [name, ms * factor]));
  const checks = checksIn(sections);
  const findings: CheckFinding[] = [];
  const timeouts: Load[] = [];
  using meter = startLoadMeter(cluster);
  for await (const finding of examine(cluster, { limits, checks, signal })) {
    const load = meter.lap();
    findings.push(finding);
    if (mayBeTimeout(finding, load.ms, Math.min(leaderMs, defaultLimits.callMs))) timeouts.push(load);
  }
  if (signal.aborted) return { result: undefined, timeouts: [] };
  const untried = findings.find((finding) => finding.outcome === 'not-tried' && finding.cause === 'lab');
  if (exitCodeOf(findings) === 4 && untried?.outcome === 'not-tried')
    return { result: inconclusiveOutcome(untried.check, untried.reason), timeouts: [] };
  const statuses = await statusesOf(cluster, factor);
  // If all status requests timed out, record a timeout, so that the grader checks whether the machine was
  // overloaded. Otherwise the node would seem to support no features, and would lose every rubric item that
  // requires one.
  if (statuses.every(({ outcome }) => outcome.kind === 'none' && outcome.code === 'timeout'))
    timeouts.push(meter.lap());
  const features = [...featuresIn(statuses.filter((status) => jsonObjectOf(status) !== undefined))];
  return { result: { verdict: 'examined', checks: findings.map(resultOf), features }, timeouts };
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
