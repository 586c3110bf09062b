import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '../../cluster/cluster.ts';
import {
  checksIn,
  contractSections,
  defaultLimits,
  examine,
  examinedCluster,
  examinedEnvironment,
  exchange,
  exitCodeOf,
  failureOf,
  featuresIn,
  jsonObjectOf,
  renderFinding,
  type DoctorLimits,
  type Finding,
} from '../../doctor/doctor.ts';
import { plainOutcome, type CheckResult, type Outcome } from './job.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';
import type { Widening } from './calibration.ts';

const statusTimeoutMs = 2_000;

/** Examines a submission by the whole contract. Resolves with undefined when it was told to stop. */
export async function examineContract(
  node: NodeUnderTest,
  widening: Widening,
  signal: AbortSignal,
): Promise<Outcome | undefined> {
  const limits = Object.fromEntries(
    Object.entries(defaultLimits).map(([name, ms]) => [name, Number(ms) * widening.factor]),
  );
  return examineNode(node, { sections: contractSections, limits, widening }, signal);
}

interface Examination {
  /** Sections of docs/contract.md. */
  readonly sections: readonly string[];
  readonly limits: Partial<DoctorLimits>;
  readonly widening: Pick<Widening, 'factor'>;
}

/**
 * Lets the doctor go through sections of the contract, and notes the features that all nodes list. Resolves
 * with undefined when it was told to stop.
 */
export async function examineNode(
  node: NodeUnderTest,
  { sections, limits, widening }: Examination,
  signal: AbortSignal,
): Promise<Outcome | undefined> {
  const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-grade-'));
  try {
    await using cluster = await node.create({
      ...gradedClusterOptions(widening),
      ...examinedCluster,
      source: node.source,
      logDirectory,
      env: { ...examinedEnvironment, ...node.env },
    });
    const findings: Finding[] = [];
    const checks = checksIn(sections);
    for await (const finding of examine(cluster, { limits, checks, signal })) findings.push(finding);
    if (signal.aborted) return undefined;
    const untried = findings.find((finding) => finding.outcome === 'not-tried' && finding.cause === 'lab');
    if (exitCodeOf(findings) === 4 && untried?.outcome === 'not-tried')
      return plainOutcome({ undecided: 'lab' }, untried.check, untried.reason);
    const listed = await listedFeatures(cluster);
    return { verdict: 'examined', checks: findings.map((finding) => resultOf(finding)), features: listed };
  } finally {
    await rm(logDirectory, { recursive: true, force: true });
  }
}

function resultOf(finding: Finding): CheckResult {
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
