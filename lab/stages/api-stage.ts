/** The stage `api`: single requests that check the node contract. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { planOptionsForAdapter } from '../adapters/load-adapter.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../hosts/cluster-size.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { commandFor, describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { catalogue, checksOfSystems } from '../conformance/api/catalogue.ts';
import type { Check } from '../conformance/api/check.ts';
import { clusterToExamine, examine, examinedFeatures, examinedOutput } from '../conformance/api/examine.ts';
import type { CheckFinding, FailedCheck } from '../conformance/api/finding.ts';
import { courseworkLeaderMs, defaultLimits } from '../conformance/api/limits.ts';
import { writeLogs } from '../conformance/api/node-logs.ts';
import { findingsToJson } from '../conformance/api/render-findings.ts';
import type { Feature } from '../formats/history/features.ts';
import { withNodeOutput, type NodeOutput } from '../results/report/node-output.ts';
import { isGuest, type GuestProgram } from '../sim/guest/guest.ts';
import { LabError } from '../support/lab-error.ts';
import { replaceFile } from '../support/replace-file.ts';
import { withAdapterCheck } from './adapter-check/with-adapter-check.ts';
import { apiResult } from './api-result.ts';
import {
  describeOverload,
  despiteOverload,
  startLoadMeter,
  type Load,
  type TimedAttempt,
} from './overload.ts';
import { asRequired, exitCodeOf, inconclusiveStage, type StageResult } from './result.ts';
import { writeStageReports } from './stage-reports.ts';
import { interrupted, readyTimeoutMs, toleratingCleanup, withNode, type StageContext } from './stage.ts';

export interface ApiOptions {
  /** By default, all that apply to the node. */
  readonly checks?: readonly Check[] | undefined;
  /** Whether the node may be a student's unfinished work, which should fail soon if it elects no leader. */
  readonly isCoursework?: boolean;
  /** Set if the checks are about Raft and not about the HTTP server, so that a guest can run them in virtual time. */
  readonly inVirtualTime?: boolean;
  readonly onFinding?: (finding: CheckFinding) => void;
}

export interface ApiEvidence {
  /** Empty if the machine was overloaded in every attempt. */
  readonly findings: readonly CheckFinding[];
  /** The features that all nodes list in their status. */
  readonly features: readonly Feature[];
}

export function applicableChecks({ adapter }: NodeSpec): readonly Check[] {
  return adapter === undefined ? catalogue : checksOfSystems;
}

/** Repeats the checks with longer limits if overload may explain a failure. The reports are in `<out>/api`. */
export async function apiStage(
  node: BuiltNode,
  context: StageContext,
  options: ApiOptions = {},
): Promise<StageResult<ApiEvidence>> {
  const folder = join(context.out, 'api');
  const logDirectory = join(folder, 'nodes');
  const beganMs = performance.now();
  const { virtual } = context;
  const examined =
    options.inVirtualTime === true && virtual !== undefined && isGuest(virtual)
      ? await examineInVirtualTime(virtual, context, options.checks ?? [], logDirectory)
      : await examineInRealTime(node, context, options, logDirectory);
  const evidence = examined === 'overloaded' ? { findings: [], features: [] } : examined;
  if (context.signal.aborted && evidence.findings.every(({ outcome }) => outcome !== 'failed'))
    throw interrupted('before all API checks had run');
  const output = await examinedOutput(logDirectory);
  const command = commandFor('verify', node.spec, selectingFlag(node.spec, options.checks));
  const { screen, ...rest } =
    examined === 'overloaded'
      ? overloaded(output)
      : apiResult(node, examined.findings, output, { ...options, command });
  const result = { ...rest, screen: screen && withNode(screen, node), evidence };
  await replaceFile(
    join(folder, 'api.json'),
    findingsToJson(evidence.findings, exitCodeOf(asRequired(result))),
  );
  const report = await writeStageReports(folder, describeNode(node.spec), [
    { ...asRequired(result), name: 'api', ms: performance.now() - beganMs },
  ]);
  return {
    ...result,
    screen: result.screen && { ...result.screen, report },
  };
}

async function examineInVirtualTime(
  program: GuestProgram,
  { signal }: StageContext,
  checks: readonly Check[],
  logDirectory: string,
): Promise<ApiEvidence> {
  // Loaded lazily, because the simulator is slow to load.
  const { examineAndLocate } = await import('../sim/raftgo-search/locate-api.ts');
  const { logs, ...evidence } = await examineAndLocate(program, checks, signal);
  await writeLogs(logDirectory, logs);
  return evidence;
}

function examineInRealTime(
  node: BuiltNode,
  context: StageContext,
  options: ApiOptions,
  logDirectory: string,
): Promise<ApiEvidence | 'overloaded'> {
  return despiteOverload((more) => {
    const limitFactor = (context.limitFactor ?? 1) * more;
    const onProgress = (text: string): void =>
      context.onProgress?.(more > 1 ? `again, with longer timeouts: ${text}` : text);
    return examineOnce(node, { ...context, limitFactor, onProgress }, options, logDirectory);
  });
}

async function examineOnce(
  node: BuiltNode,
  context: StageContext & { readonly limitFactor: number },
  options: ApiOptions,
  logDirectory: string,
): Promise<TimedAttempt<ApiEvidence>> {
  const { adapter, env } = node.spec;
  await using cleanup = new AsyncDisposableStack();
  const size = await fixedSizeOf(node.spec);
  const nodes = size === undefined ? undefined : Array.from({ length: size }, (_, at) => `n${at + 1}`);
  const checked = withAdapterCheck(toleratingCleanup(node, context), context.signal);
  const cluster = await clusterToExamine(cleanup, checked, {
    runId: `api-${process.pid}-${randomBytes(4).toString('hex')}`,
    readyTimeoutMs: readyTimeoutMs(context),
    ...(await planOptionsForAdapter(adapter)).times,
    ...(nodes && { nodes, voters: nodes }),
    env,
    logDirectory,
  });
  const checks = options.checks ?? applicableChecks(node.spec);
  const failed = new AbortController();
  void cluster.failure?.then((error) => failed.abort(error));
  let stall: LabError | undefined;
  cluster.onClientStall?.(({ message }) => (stall ??= new LabError('environment', message)));
  const onFinding = (finding: CheckFinding): void => {
    // A late client program explains a missing response, but no wrong one.
    if (stall !== undefined && finding.outcome === 'failed' && !hasWrongResponse(finding)) throw stall;
    options.onFinding?.(finding);
  };
  const signal = AbortSignal.any([context.signal, failed.signal]);
  const attempt = await runChecks(cluster, { ...context, signal }, { ...options, checks, onFinding });
  failed.signal.throwIfAborted();
  return attempt;
}

function hasWrongResponse({ exchanges }: FailedCheck): boolean {
  const last = exchanges.at(-1)?.outcome;
  return last?.kind === 'answer' && last.answer.status === 200;
}

async function runChecks(
  cluster: Cluster,
  { limitFactor, stopsAtFailure, signal, onProgress }: StageContext & { readonly limitFactor: number },
  { checks, isCoursework, onFinding }: ApiOptions & { readonly checks: readonly Check[] },
): Promise<TimedAttempt<ApiEvidence>> {
  const leaderMs = isCoursework === true ? courseworkLeaderMs : defaultLimits.leaderMs;
  const baseLimits = Object.entries({ ...defaultLimits, leaderMs });
  const limits = Object.fromEntries(baseLimits.map(([name, ms]) => [name, ms * limitFactor]));
  const findings: CheckFinding[] = [];
  const timeouts: Load[] = [];
  using meter = startLoadMeter(cluster);
  for await (const finding of examine(cluster, { limits, checks, signal })) {
    const load = meter.lap();
    findings.push(finding);
    if (!signal.aborted) onFinding?.(finding);
    onProgress?.(
      `${findings.length} of ${checks.length} checks; now ${checks[findings.length]?.name ?? 'done'}`,
    );
    if (mayBeTimeout(finding, load.ms, Math.min(leaderMs, defaultLimits.callMs))) timeouts.push(load);
    if (stopsAtFailure === true && finding.outcome === 'failed') break;
  }
  // A failure that overload may explain must be confirmed, which an aborted stage cannot do.
  if (signal.aborted)
    return { result: { findings: timeouts.length > 0 ? [] : findings, features: [] }, timeouts: [] };
  if (findings.some((finding) => finding.outcome === 'skipped' && finding.cause === 'lab'))
    return { result: { findings, features: [] }, timeouts: [] };
  const { features, hasTimedOut } = await examinedFeatures(cluster, limitFactor * defaultLimits.callMs);
  // Without this, a node on an overloaded machine would seem to have no features.
  if (hasTimedOut) timeouts.push(meter.lap());
  return { result: { findings, features }, timeouts };
}

const serverError = 500;

/**
 * Returns whether a slow machine could explain why a check did not pass. That is the case if the check hit a
 * time limit, or if the node's last response was "no leader" or "outcome unknown". Any other wrong response
 * that came in time would be wrong on a fast machine too.
 */
function mayBeTimeout(finding: CheckFinding, ms: number, limitMs: number): boolean {
  if (finding.outcome === 'passed') return false;
  if (finding.outcome === 'skipped') return ms >= limitMs;
  const last = finding.exchanges.at(-1)?.outcome;
  return ms >= limitMs || (last?.kind === 'answer' && last.answer.status > serverError);
}

/** A node that raises an exception also runs out of time, so its output is shown here too. */
function overloaded(output: NodeOutput): Omit<StageResult, 'evidence'> {
  const stage = inconclusiveStage('api', 'overload', describeOverload('an API check ran out of time'));
  return { ...stage, screen: withNodeOutput(stage.screen, output) };
}

/** A check may depend on the requests of earlier ones, so a replay runs the same checks. */
function selectingFlag(spec: NodeSpec, selected = applicableChecks(spec)): string {
  const others = applicableChecks(spec).filter((check) => !selected.includes(check));
  const names = selected.map(({ name, section }) =>
    others.some((other) => other.section === section) ? name : section,
  );
  return others.length === 0 ? '--stage api' : `--only ${[...new Set(names)].join()}`;
}
