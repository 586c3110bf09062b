/** Runs the API checks on real nodes. */
import type { Cluster } from '../../cluster/cluster.ts';
import { nodesElectLeader } from './checks/start.ts';
import { clusterToExamine, examine, examinedFeatures, examinedOutput } from './examine.ts';
import { isExpectedFinding } from './expected-findings.ts';
import type { CheckFinding, FailedCheck } from './finding.ts';
import { courseworkLeaderMs, defaultLimits } from './limits.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { LabError } from '../../support/lab-error.ts';
import { wasOverloaded } from '../../support/overload.ts';
import { setupRecordOf } from '../../stages/adapter-check/setup-record.ts';
import { needsChangeCheck, tryChanges } from '../../stages/adapter-check/try-changes.ts';
import { withAdapterCheck } from '../../stages/adapter-check/with-adapter-check.ts';
import type { ApiEvidence, ApiOptions } from './examination.ts';
import { despiteOverload, startLoadMeter, type Load, type TimedAttempt } from '../../stages/overload.ts';
import { toleratingCleanup, type StageContext } from '../../stages/stage.ts';
import { apiLogFolder } from './api-files.ts';
import { setupClusterOptions } from '../../stages/testbed/setup-cluster.ts';

interface Examination extends TimedAttempt<Omit<ApiEvidence, 'output'>> {
  /** What may have timed out while the machine was overloaded. */
  readonly late?: readonly string[];
}

/** Repeats the checks with longer limits if overload may explain a failure. */
export async function examineCluster(
  node: BuiltNode,
  context: StageContext,
  options: ApiOptions,
): Promise<ApiEvidence & { readonly wasOverloaded?: true }> {
  const logDirectory = apiLogFolder(context);
  const exits = new Map<string, CheckFinding>();
  let late: readonly string[] = [];
  const examined = await despiteOverload(async (more) => {
    const limitFactor = (context.limitFactor ?? 1) * more;
    const again = `again, since ${late.join(', ')} timed out under load: `;
    const onProgress = (text: string): void => context.onProgress?.(more > 1 ? again + text : text);
    const attempt = await examineOnce(node, { ...context, limitFactor, onProgress }, options, logDirectory);
    for (const finding of attempt.result.findings.filter(isExit)) exits.set(finding.name, finding);
    late = attempt.late ?? [];
    return attempt;
  });
  const output = await examinedOutput(logDirectory);
  if (examined === 'overloaded') {
    const findings = [...exits.values()].filter((exit) => !isExpectedFinding(context.expected, exit));
    return { findings, features: [], output, ...(findings.length === 0 && { wasOverloaded: true }) };
  }
  // An exit counts even if the repetition does not show it.
  const findings = new Map([
    ...examined.findings.map((finding) => [finding.name, finding] as const),
    ...exits,
  ]);
  return { ...examined, findings: [...findings.values()], output };
}

function isExit(finding: CheckFinding): boolean {
  return finding.outcome === 'failed' && finding.hasExited === true;
}

async function examineOnce(
  node: BuiltNode,
  context: StageContext & { readonly limitFactor: number },
  options: ApiOptions,
  logDirectory: string,
): Promise<Examination> {
  await using cleanup = new AsyncDisposableStack();
  const checksChanges = options.checksChanges === true;
  const clusterOptions = await setupClusterOptions(node, context, logDirectory, checksChanges);
  const { voters } = clusterOptions;
  const checked = withAdapterCheck(
    toleratingCleanup(node, context),
    context.signal,
    'operations',
    context.onProgress,
    context.onClusterFormed,
  );
  context.onProgress?.('starting nodes');
  const cluster = await clusterToExamine(cleanup, checked, clusterOptions);
  const beganMs = performance.now();

  const failed = new AbortController();
  void cluster.failure?.then((error) => failed.abort(cluster.shortages?.explain(error) ?? error));
  let stall: LabError | undefined;
  cluster.onClientStall?.(({ message }) => (stall ??= new LabError('environment', message)));
  const onFinding = (finding: CheckFinding): void => {
    // A shortage or a late client program explains a missing response, but no wrong one.
    if (finding.outcome === 'failed' && !hasWrongResponse(finding) && !isExit(finding)) {
      const excuse = cluster.shortages?.explain(`the API check ${finding.name}.`) ?? stall;
      if (excuse !== undefined) throw excuse;
    }
    // With an adapter, its check has reported the formation.
    if (
      node.spec.adapter === undefined &&
      finding.name === nodesElectLeader.name &&
      finding.outcome === 'passed'
    ) {
      const ms = (setupRecordOf(node).formationMs = performance.now() - beganMs);
      context.onClusterFormed?.(ms);
    }
    options.onFinding?.(finding);
  };
  const rethrow = (error: unknown): never => {
    throw cluster.shortages?.explain(error) ?? error;
  };
  const signal = AbortSignal.any([context.signal, failed.signal]);
  const attempt = await runChecks(cluster, voters, { ...context, signal }, { ...options, onFinding }).catch(
    rethrow,
  );
  failed.signal.throwIfAborted();
  const isUsable =
    !signal.aborted && attempt.result.findings.every((finding) => leavesHealthy(finding, context));
  if (checksChanges && isUsable && (await needsChangeCheck(node, voters.length)))
    await tryChanges(node, cluster, clusterOptions, context).catch(rethrow);
  return attempt;
}

/** Whether the command goes on after this finding, with all nodes up. Otherwise a new cluster checks the changes, if needed. */
function leavesHealthy(finding: CheckFinding, { expected }: StageContext): boolean {
  if (finding.outcome === 'skipped') return finding.cause !== 'earlier-failure';
  return (
    finding.outcome === 'passed' ||
    (finding.outcome === 'failed' &&
      isExpectedFinding(expected, finding) &&
      hasWrongResponse(finding) &&
      !isExit(finding))
  );
}

function hasWrongResponse({ exchanges }: FailedCheck): boolean {
  const last = exchanges.at(-1)?.outcome;
  return last?.kind === 'answer' && last.answer.status === 200;
}

async function runChecks(
  cluster: Cluster,
  voters: readonly NodeId[],
  {
    limitFactor,
    stopsAtFailure,
    signal,
    onProgress,
    expected,
  }: StageContext & { readonly limitFactor: number },
  { checks, isCoursework, onFinding }: ApiOptions,
): Promise<Examination> {
  const leaderMs = isCoursework === true ? courseworkLeaderMs : defaultLimits.leaderMs;
  const baseLimits = Object.entries({ ...defaultLimits, leaderMs });
  const limits = Object.fromEntries(baseLimits.map(([name, ms]) => [name, ms * limitFactor]));
  const findings: CheckFinding[] = [];
  const timeouts = new Map<string, Load>();
  let isDecided = false;
  using meter = startLoadMeter(cluster);
  for await (const finding of examine(cluster, { limits, checks, signal, voters })) {
    const load = meter.lap();
    findings.push(finding);
    if (!signal.aborted) onFinding?.(finding);
    onProgress?.(
      `${findings.length} of ${checks.length} checks; now ${checks[findings.length]?.name ?? 'done'}`,
    );
    // A store may take its time, for example to shut down. Longer limits would not give such a check evidence.
    const isStoresOwn =
      !guaranteesOf(cluster).keepsTimeLimits &&
      finding.outcome === 'skipped' &&
      finding.cause === 'no-evidence';
    if (!isStoresOwn && mayBeTimeout(finding, load.ms, Math.min(leaderMs, defaultLimits.callMs)))
      timeouts.set(finding.name, load);
    if (stopsAtFailure === true && finding.outcome === 'failed' && !isExpectedFinding(expected, finding)) {
      isDecided = finding.isDecided === true;
      break;
    }
  }
  // A failure that overload may explain must be confirmed, which an aborted stage cannot do.
  if (signal.aborted)
    return {
      result: {
        findings: timeouts.size > 0 && !isDecided ? findings.filter(isExit) : findings,
        features: [],
      },
      timeouts: [],
    };
  if (findings.some(({ outcome }) => outcome === 'inconclusive'))
    return { result: { findings, features: [] }, timeouts: [] };
  const { features, hasTimedOut } = await examinedFeatures(
    cluster,
    limitFactor * defaultLimits.callMs,
    voters,
  );
  // A repetition could not change this verdict, whatever else has timed out.
  if (isDecided) return { result: { findings, features }, timeouts: [] };
  // A missing status counts as a timeout, or a node on an overloaded machine would seem to have no features.
  if (hasTimedOut) timeouts.set('a status', meter.lap());
  const late = [...timeouts].flatMap(([name, load]) => (wasOverloaded(load) ? [name] : []));
  return { result: { findings, features }, timeouts: [...timeouts.values()], late };
}

const serverError = 500;

/**
 * Returns whether a slow machine could explain why a check did not pass. That is the case if the check hit a
 * time limit, or if the node's last response was "no leader" or "outcome unknown". Any other wrong response
 * that came in time would be wrong on a fast machine too.
 */
function mayBeTimeout(finding: CheckFinding, ms: number, limitMs: number): boolean {
  if (finding.outcome === 'passed' || isExit(finding)) return false;
  if (finding.outcome !== 'failed') return ms >= limitMs;
  if (finding.wasAsleep === true || finding.isDecided === true) return false;
  const last = finding.exchanges.at(-1)?.outcome;
  return ms >= limitMs || (last?.kind === 'answer' && last.answer.status > serverError);
}
