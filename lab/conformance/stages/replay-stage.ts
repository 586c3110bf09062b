/** The stage that replays a reproducer. */
import { basename, join } from 'node:path';
import { clusterFlag, describeNode } from '../../cluster/node-spec.ts';
import type { CheckName } from '../harness/outcome.ts';
import { saveOutput, withCaseOutput } from '../report/case-output.ts';
import { caseViewerPage } from '../report/case-viewer.ts';
import { severityRow, type FailureScreen } from '../../results/report/failure-screen.ts';
import { caseScreen } from '../report/case-screen.ts';
import { describeSteps } from '../report/describe-steps.ts';
import { reportedCase } from '../report/report-cases.ts';
import { isHandwritten } from '../steps/steps.ts';
import { concludeChecks } from '../../stages/checks/conclude-checks.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import { replayReproducer, testCaseOf } from '../reproducer/replay.ts';
import { writeReproducer, type Reproducer } from '../reproducer/reproducer.ts';
import { caseKind } from '../fixture/expected-results.ts';
import { NodeNotTestable } from '../fixture/node-not-testable.ts';
import { failureOfCase } from '../fixture/severity.ts';
import {
  interruptedCase,
  isDeviation,
  requiringAdvice,
  skippedCase,
  type CaseResult,
} from '../fixture/case-result.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { replayOfFile } from '../../stages/save-reproducer.ts';
import { explainNotTestable, failedToStart, resultNotRun, startOutput } from './not-testable.ts';
import type { CaseRun } from './evidence.ts';
import { outcomeOf, type StageResult } from '../../stages/result.ts';
import { obstacleOf, runCases, testOf } from './run-cases.ts';
import { verdictOf } from '../../stages/run-stages.ts';
import { writeCiReports, writeFailurePage } from '../../stages/stage-reports.ts';
import { toleratingCleanup, withNode, type StageContext } from '../../stages/stage.ts';
import { requireHost, type LocalTestbed } from '../../stages/testbed/testbed.ts';
import type { CaseSimulator } from './case-simulator.ts';
import { isTrusted, signedRecord } from '../../results/run-store/signed-record.ts';
import { withScreen } from '../../stages/findings.ts';

interface ReplayOptions {
  readonly file: string;
  readonly reproducer: Reproducer;
  /** How many replays run in parallel. */
  readonly times?: number | undefined;
}

export interface ReplayEvidence extends Pick<CaseRun, 'obstacle'> {
  readonly result: CaseResult<CheckName>;
}

/** The output and the reports of a replay that does not pass are in `<out>/replay-<name of the file>`. */
export async function replayStage(
  testbed: LocalTestbed<CaseSimulator>,
  context: StageContext,
  options: ReplayOptions,
): Promise<StageResult<ReplayEvidence>> {
  const { node } = testbed;
  const { file, reproducer } = options;
  const evidence = await replay(testbed, context, options);
  const { result, obstacle } = evidence;
  const isDown = obstacle instanceof NodeNotTestable && failedToStart(node, obstacle);
  const ran = { kind: caseKind, results: [requiringAdvice(result)], describe: reportedCase };
  const checks = concludeChecks(node, isDown ? {} : context, ran).checks.map((check) => ({
    ...check,
    name: file,
    screen: undefined,
  }));
  const stage = { checks, summary: checks.map((check) => check.outcome).join(), evidence };
  const outcome = outcomeOf(stage);
  if (outcome === 'passed' || outcome === 'skipped') return stage;
  const folder = join(context.out, `replay-${basename(file, '.json')}`);
  const explained =
    obstacle instanceof NodeNotTestable
      ? explainNotTestable(node, obstacle, await saveOutput(folder, startOutput, obstacle))
      : await explain(reproducer, result, file, folder);
  // The copy records this node, which need not be the one that `file` records.
  const copy = join(folder, 'reproducer.json');
  const record = signedRecord(nodeRecord(node), context.out);
  await writeReproducer(copy, { ...reproducer, node: record });
  const isRecorded =
    reproducer.node !== undefined &&
    isTrusted(reproducer.node, file) &&
    JSON.stringify({ ...reproducer.node, signature: undefined }) === JSON.stringify(nodeRecord(node));
  const command = replayOfFile(isRecorded ? file : copy, node.spec, context, ...clusterFlag(node.spec));
  const found =
    result.outcome === 'failed' && !isDown
      ? {
          ...failureOfCase(result, node.labSyncsWrites === true ? 'course' : 'general'),
          name: result.name,
        }
      : undefined;
  const facts = [...(explained.facts ?? []), ...(found ? [severityRow(found)] : [])];
  const screen = withNode({ ...explained, facts, replay: command }, node);
  await writeCiReports(
    folder,
    describeNode(node.spec),
    verdictOf([{ ...stage, checks: withScreen(checks, screen), name: 'replay', ms: result.ms }]),
  );
  const report = await writeFailurePage(folder, caseViewerPage(result));
  const linked: FailureScreen = { ...screen, report };
  const explanation = found === undefined ? { screen: linked } : { findings: [{ ...found, screen: linked }] };
  return { ...stage, checks: checks.map((check) => ({ ...check, ...explanation })) };
}

async function replay(
  testbed: LocalTestbed<CaseSimulator>,
  context: StageContext,
  { reproducer, times }: ReplayOptions,
): Promise<ReplayEvidence> {
  const [first] = reproducer.steps;
  const { node } = testbed;
  const named = first?.do === 'question' ? caseNamed(first.name) : undefined;
  // A list of actions depends on the timing and the files of a real node.
  const host = requireHost(testbed, named === undefined ? { kind: 'case', isEndToEnd: true } : testOf(named));
  const testCase = testCaseOf(reproducer);
  let obstacle: CaseRun['obstacle'] = testbed.noFakePeers;
  try {
    if (host.clock === 'virtual') {
      const run = await runCases(testbed, context, named === undefined ? [] : [named]);
      if (run.obstacle === undefined) return { result: run.results[0] ?? interruptedCase(testCase) };
      obstacle = run.obstacle;
    } else if (obstacle === undefined) {
      const options = { signal: context.signal, expected: context.expected, ...(times && { times }) };
      return { result: await replayReproducer(reproducer, toleratingCleanup(node, context), options) };
    }
  } catch (error) {
    obstacle = obstacleOf(error);
    if (obstacle === undefined) throw error;
  }
  if (obstacle instanceof NodeNotTestable)
    return { obstacle, result: resultNotRun(testCase, obstacle, failedToStart(node, obstacle)) };
  return { obstacle, result: skippedCase(testCase, 'feature', obstacle) };
}

async function explain(
  reproducer: Reproducer,
  result: CaseResult<CheckName>,
  file: string,
  folder: string,
): Promise<FailureScreen> {
  const path = await saveOutput(folder, 'replay', result);
  const actions = isHandwritten(reproducer) ? undefined : describeSteps(reproducer.steps);
  if (isDeviation(result)) return caseScreen(result, { outputPath: path }, actions);
  const why = result.outcome === 'inconclusive' ? result.reason : result.outcome;
  const headline = `The replay of ${file} proved nothing: ${why}`;
  return withCaseOutput({ verdict: 'undecided', headline, links: [] }, result, path);
}
