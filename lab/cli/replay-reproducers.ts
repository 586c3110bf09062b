import { resolve } from 'node:path';
import { concludeCheck, failedCheck, type CheckResult } from '../check/check-result.ts';
import type { Comparison } from '../check/expected/expected-failures.ts';
import { describeNode, type NodeOptions, type NodeSpec } from '../cluster/node-spec.ts';
import { renderReplay, renderSteps } from '../conformance/report/render-reproducer.ts';
import { caseNamed } from '../conformance/reproducer/replay-case.ts';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import { compareSuite } from '../conformance/fixture/expected-results.ts';
import { absentPeers } from '../conformance/steps/absent-peers.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import { comparisonLines, comparisonRows } from '../results/report/comparison.ts';
import { linkRows, untestedRow, type FailureScreen, type Row } from '../results/report/failure-screen.ts';
import { interruptLines, passLines } from '../results/report/outcome-screen.ts';
import { namesNode, recordedNode, recordedNotice } from '../prepare/recorded-node.ts';
import { replayStage, type ReplayEvidence } from '../conformance/stages/replay-stage.ts';
import { asRequired, countExpected, exitCodeOf, outcomeOf, type StageResult } from '../stages/result.ts';
import { requireFakePeers } from '../conformance/stages/run-cases.ts';
import { verdictOf, type EndedStage } from '../stages/run-stages.ts';
import { labelOf } from '../stages/checks/reported-check.ts';
import { toJunit } from '../stages/stage-junit.ts';
import { untestedTopics } from '../stages/stage-lines.ts';
import { buildTestbed } from '../prepare/build-testbed.ts';
import { screenOf } from '../stages/findings.ts';
import { usage } from '../support/lab-error.ts';
import { signatures } from '../support/lab-files.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { replaceFile } from '../support/replace-file.ts';
import { openExpectedFailures, updateIfRequested } from './expected-failures.ts';
import type { ExpectedFailuresOptions } from './run-options.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printLine } from './log-line.ts';
import { printOutcome, printCase, printFailure } from './print-failure.ts';

interface ReproducerOptions extends NodeOptions, ExpectedFailuresOptions {
  readonly out?: string;
  readonly times: number;
  readonly junit?: string;
  readonly verbose: boolean;
}

/** Replays the files one after another, prints the results, and returns the exit code. */
export async function replayReproducers(
  files: readonly string[],
  options: ReproducerOptions,
): Promise<number> {
  // Validate all files first, so that an error in the last one is reported before any node starts.
  const prepared = await Promise.all(files.map((file) => prepare(file, options)));
  const expected = await openExpectedFailures(options);
  const { junit } = options;
  await openJunit(junit, files);
  const out = await openResultsFolder(options.out);
  using interrupt = interruptSignal();
  const context = { out, expected, logLine, signal: interrupt.signal };
  const replays: Replay[] = [];
  for (const { file, reproducer, spec } of prepared) {
    for (const { message } of absentPeers(reproducer.voters, reproducer.steps)) logLine(`Note: ${message}.`);
    if (reproducer.node !== undefined && !namesNode(options)) logLine(recordedNotice(file, spec));
    const startMs = performance.now();
    const stage = await replayStage(await buildTestbed(spec, context), context, {
      file,
      reproducer,
      times: options.times,
    });
    requireFakePeers(stage.evidence);
    const { result } = stage.evidence;
    replays.push({ file, result, ms: performance.now() - startMs, reproducer, spec, stage });
    if (files.length > 1)
      printCase(`${file}: ${countExpected(stage) > 0 ? 'failed as expected' : labelOf(result)}`, options);
    if (interrupt.signal.aborted) break;
  }
  const comparison = compareSuite(
    expected,
    replays.map(({ result }) => result),
  );
  const failure = firstFailure(replays, comparison);
  if (failure !== undefined) printFailure(failure);
  else if (interrupt.signal.aborted) {
    const passed = replays.filter(({ result }) => labelOf(result) === 'passed').length;
    const headline = `Interrupted when ${passed} of ${files.length} reproducers had passed.`;
    printOutcome({ verdict: 'undecided', headline, rows: [], links: [] }, interruptLines);
  } else for (const text of [...replays.map(describeReplay), ...comparisonLines(comparison)]) printLine(text);
  await writeJunit(junit, { ...together(replays), comparison });
  await updateIfRequested(expected, comparison);
  const exitCode = exitCodeOf({ checks: replays.flatMap(({ stage }) => asRequired(stage).checks) });
  if (exitCode !== 0 || interrupt.signal.aborted) return exitCode === 0 ? 3 : exitCode;
  const rows: Row[] = [['not tested', untestedTopics({ stages: [together(replays)] })]];
  printOutcome({ verdict: 'pass', headline: passHeadline(replays), rows, links: [] }, passLines);
  return 0;
}

/** Replays files that each print their own verdict. In JUnit, each is one test. */
export async function replayEach(
  files: readonly string[],
  junit: string | undefined,
  replay: (file: string, at: number) => Promise<number>,
): Promise<number> {
  await openJunit(junit, files);
  using interrupt = files.length > 1 ? interruptSignal('skipping the other reproducers') : undefined;
  const checks: CheckResult[] = [];
  const beganMs = performance.now();
  for (const [at, file] of files.entries())
    checks.push(checkOfExit(file, interrupt?.signal.aborted === true ? 3 : await replay(file, at)));
  if (files.length > 1) for (const { name, outcome } of checks) printLine(`${name}: ${outcome}`);
  const ms = performance.now() - beganMs;
  await writeJunit(junit, { name: 'replay', ms, checks, summary: '', evidence: undefined });
  return exitCodeOf({ checks });
}

function checkOfExit(name: string, exitCode: number): CheckResult {
  if (exitCode === 0) return concludeCheck(name, { replays: 1 });
  if (exitCode > 2)
    return {
      name,
      outcome: 'inconclusive',
      cause: exitCode === 3 ? 'node' : 'lab',
      reason: 'the replay had no verdict',
    };
  return failedCheck(name, exitCode === 1 ? 'safety' : 'liveness', 'The replay failed.');
}

async function openJunit(junit: string | undefined, files: readonly string[]): Promise<void> {
  if (junit === undefined) return;
  if (files.some((file) => resolve(file) === resolve(junit)))
    throw usage(`--junit would overwrite the reproducer ${junit}. Choose another path.`);
  await openOutputFile(junit, '--junit', signatures.junit);
}

async function writeJunit(junit: string | undefined, stage: EndedStage): Promise<void> {
  if (junit !== undefined) await replaceFile(junit, toJunit(verdictOf([stage])));
}

function passHeadline(replays: readonly Replay[]): string {
  const expected = replays.filter(({ stage }) => countExpected(stage) > 0).length;
  const ran = replays.length === 1 ? `the reproducer ${replays[0]?.file}` : `${replays.length} reproducers`;
  return expected === 0
    ? `The node violated no rule in ${ran}.`
    : `The node had no new failure in ${ran}; ${expected} failed as expected.`;
}

function together(replays: readonly Replay[]): EndedStage {
  const ms = replays.reduce((sum, replay) => sum + replay.ms, 0);
  return {
    name: 'replay',
    ms,
    checks: replays.flatMap(({ stage }) => stage.checks),
    summary: '',
    evidence: undefined,
  };
}

interface Replay extends Pick<ReplayEvidence, 'result'> {
  readonly file: string;
  readonly ms: number;
  readonly reproducer: Reproducer;
  readonly spec: NodeSpec;
  readonly stage: StageResult;
}

function describeReplay({ file, reproducer, result, ms, spec, stage }: Replay): string {
  const outcome = renderReplay(result, ms, countExpected(stage) > 0);
  const screen = screenOf(stage);
  const links = (screen ? linkRows(screen) : []).map(([label, text]) => `      ${label} ${text}`);
  return [file, renderSteps(reproducer), outcome, `      tested ${describeNode(spec)}`, ...links].join('\n');
}

/** Explains the first new failure, and counts the other replays. */
function firstFailure(
  replays: readonly Replay[],
  comparison: Comparison | undefined,
): FailureScreen | undefined {
  const [first, ...others] = replays.flatMap(({ file, stage }) => {
    const screen = screenOf(stage);
    return outcomeOf(stage) === 'failed' && screen !== undefined ? { file, screen } : [];
  });
  if (first === undefined) return undefined;
  const passed = replays.filter(({ result }) => labelOf(result) === 'passed').length;
  const inconclusive = replays.flatMap(({ file: name, result }) =>
    result.outcome === 'inconclusive' ? { name, reason: result.reason } : [],
  );
  const skipped = replays.flatMap(({ file: name, result }) =>
    result.outcome === 'skipped' ? { name, reason: result.reason } : [],
  );
  return {
    ...first.screen,
    others: others.map(({ file, screen }) => `${file}: ${screen.headline}`),
    counts: [
      ['passed', passed === 0 ? '' : `${passed} of ${replays.length}`, 'detail'],
      untestedRow('inconclusive', inconclusive),
      untestedRow('skipped', skipped),
    ],
    notes: comparisonRows(comparison),
  };
}

async function prepare(file: string, options: ReproducerOptions) {
  const reproducer = await readReproducer(file);
  for (const step of reproducer.steps) if (step.do === 'question') caseNamed(step.name);
  // One node starts faster as a process, wherever it ran when the file was recorded.
  const spec = await recordedNode(
    file,
    reproducer.node,
    { ...options, cluster: options.cluster ?? 'auto' },
    logLine,
  );
  return { file, reproducer, spec };
}
