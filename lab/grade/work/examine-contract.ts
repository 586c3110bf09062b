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
} from '../../doctor/doctor.ts';
import { labsFault, type CheckResult, type JobOutcome } from './job.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';
import type { Widening } from './calibration.ts';

const statusTimeoutMs = 2_000;

/**
 * Lets the doctor go through sections of the contract, and notes the features that all nodes list. Resolves
 * with undefined when it was told to stop.
 * @param leaderMs how long to wait for a leader, on a machine that is fast enough
 */
export async function examineContract(
  node: NodeUnderTest,
  { factor }: Pick<Widening, 'factor'>,
  signal: AbortSignal,
  sections = contractSections,
  leaderMs = defaultLimits.leaderMs,
): Promise<JobOutcome | undefined> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, node, {
    ...gradedClusterOptions({ factor }),
    env: node.env,
  });
  const usualLimits = Object.entries({ ...defaultLimits, leaderMs });
  const limits = Object.fromEntries(usualLimits.map(([name, ms]) => [name, ms * factor]));
  const checks = checksIn(sections);
  const findings: CheckFinding[] = [];
  for await (const finding of examine(cluster, { limits, checks, signal })) findings.push(finding);
  if (signal.aborted) return undefined;
  const untried = findings.find((finding) => finding.outcome === 'not-tried' && finding.cause === 'lab');
  if (exitCodeOf(findings) === 4 && untried?.outcome === 'not-tried')
    return labsFault(untried.check, untried.reason);
  return { verdict: 'examined', checks: findings.map(resultOf), features: await listedFeatures(cluster) };
}

function resultOf(finding: CheckFinding): CheckResult {
  const { check, says, link, outcome } = finding;
  return {
    check,
    says,
    section: link.slice(link.indexOf('#') + 1),
    outcome,
    ...(finding.outcome === 'not-tried' ? { cause: finding.cause } : {}),
    text: renderFinding(finding),
    ...(finding.outcome === 'fail' ? { failure: failureOf(finding) } : {}),
  };
}

/** The features that all answering nodes list. */
async function listedFeatures(cluster: Cluster): Promise<string[]> {
  const request = { method: 'GET', path: '/status', timeoutMs: statusTimeoutMs } as const;
  const answers = await Promise.all(
    cluster.nodes.map((node) => exchange(node, cluster.endpoint(node, 'observer'), request)),
  );
  return [...featuresIn(answers.filter((answer) => jsonObjectOf(answer) !== undefined))];
}
