/** `raft-lab replay --shrink`. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { reportedJudgement, withExpectedFailures } from '../check/expected/compare-run.ts';
import { describeNode, type NodeOptions } from '../cluster/node-spec.ts';
import { describeSteps } from '../conformance/report/describe-steps.ts';
import { notTestableScreen } from '../conformance/report/case-screen.ts';
import { caseNamed } from '../conformance/reproducer/replay-case.ts';
import { checkNameSchema, scenarioOfCase, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { NodeNotTestable } from '../conformance/fixture/node-not-testable.ts';
import { failedRun } from '../conformance/shrink/failed-run.ts';
import { describeNoReproducer, type NoReproducer } from '../conformance/shrink/no-reproducer.ts';
import {
  reproducerOfCase,
  shrinkCandidates,
  shrinkRun,
  type ShrinkRunOptions,
  type Shrunk,
} from '../conformance/shrink/shrink-run.ts';
import { crashPointSchema } from '../conformance/steps/steps.ts';
import { readWholeHistory } from '../formats/history/read-history.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { buildNode } from '../prepare/build-node.ts';
import { numberedSteps } from '../results/report/failure-screen.ts';
import { nodeRecord, nodeRecordSchema, type NodeRecord } from '../results/run-store/node-record.ts';
import { readStoredResults } from '../results/run-store/stored-results.ts';
import { judgeStored } from '../results/run-store/stored-run.ts';
import { namesNode, nodeOfRun, recordedNotice, recordOfRun } from '../prepare/recorded-node.ts';
import { requireFakePeers } from '../conformance/stages/run-cases.ts';
import { whyNoFakePeers } from '../stages/testbed/fake-peers.ts';
import { replayCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { signatures } from '../support/lab-files.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { parseJson } from '../support/parse-json.ts';
import { readText } from '../support/read-text.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { printFailure } from './print-failure.ts';
import * as z from 'zod';
import { shrinkToScenario } from './shrink-to-scenario.ts';
import { shrinkDefaults } from './reproducer-options.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';
import { migrateCaseResults } from '../formats/migrate/results.ts';

export interface ShrinkOptions extends NodeOptions {
  readonly out: string;
  readonly timeLimit: number;
}

const noReproducerExitCode = 3;
const suiteFile = 'rules.json';
const suiteMebibytesMax = 64;

/** @returns the exit code */
export function shrink(folder: string, options: ShrinkOptions): Promise<number> {
  return existsSync(join(folder, suiteFile))
    ? shrinkSuite(folder, options)
    : shrinkStoredRun(folder, options);
}

async function shrinkStoredRun(run: string, options: ShrinkOptions): Promise<number> {
  const plan = await readStoredPlan(join(run, 'plan.json'));
  // Resolve the `store/latest` symlink now, because the next run will point it elsewhere.
  const folder = realpathSync(run);
  const history = await readWholeHistory(join(folder, 'history.jsonl'));
  // Leave out the failures that the run's report lists as expected, so that the reproducer shows a new one.
  const stored = (await readStoredResults(folder))?.expectedFailures ?? undefined;
  const expected = stored && { file: stored.file, entries: stored.expected };
  const judgement = await judgeStored({ plan, history }, folder);
  const failed = failedRun(reportedJudgement(withExpectedFailures(judgement, expected)));
  const { out, timeLimit: ms } = options;
  const copy = isScenarioFile(out) ? out : undefined;
  const isOtherNode = namesNode(options) || options.adapter !== undefined;
  if (copy !== undefined && isOtherNode)
    throw usage(
      `A run is shrunk to a scenario on its own node. To use another node, replay ${run} without --shrink.`,
    );
  const needsCluster = failed === 'no-messages' || failed === 'needs-cluster';
  if (copy !== undefined || (needsCluster && out === shrinkDefaults.out && !isOtherNode))
    return (await shrinkToScenario(folder, judgement, { ...options, ms, copy, expected }))
      ? 0
      : noReproducerExitCode;
  return searchWith(run, await recordOfRun(run), options, (node, limits) => shrinkRun(failed, node, limits));
}

const suiteSchema = z.object({
  answers: z.array(
    z.object({
      name: z.string(),
      rule: checkNameSchema.optional(),
      seen: z.string().default(''),
      crash: z.object({ point: crashPointSchema }).optional(),
    }),
  ),
  /** The unexpected failures, clearest first. */
  findings: z.array(z.object({ evidence: z.string(), others: z.array(z.string()) })),
  /** The node that was tested. */
  node: nodeRecordSchema.optional(),
});

/** Turns a failed test case in the results of the conformance tests into a reproducer. */
async function shrinkSuite(folder: string, options: ShrinkOptions): Promise<number> {
  const file = join(folder, suiteFile);
  const text = await readText(file, 'the test results', suiteMebibytesMax);
  const suite = suiteSchema.safeParse(migrateCaseResults(parseJson(text)));
  if (!suite.success) throw usage(`${file} is not a result file of the conformance tests.`);
  const { answers, findings } = suite.data;
  const names = findings.flatMap(({ evidence, others }) => [evidence, ...others]);
  const failed = names.flatMap((name) => answers.filter((result) => result.name === name));
  const [first] = failed;
  if (first === undefined) return report({ reason: 'not-failed' }, options);
  await openOutputFile(options.out, '--out', signatures.reproducer);
  const record = suite.data.node;
  if (record === undefined && !namesNode(options)) {
    logLine(
      'Warning: this reproducer was not replayed. To confirm it, name the node with --cmd, --course or --image.',
    );
    return report(
      {
        reproducer: reproducerOfCase(first.name, first.seen, undefined, first.crash?.point),
        runSteps: undefined,
      },
      options,
    );
  }
  // Put each failed test case in a group of its own. The search tries the groups in order, so the first test
  // case that fails reliably becomes the reproducer.
  const groups = failed.map(({ name, crash }) => [scenarioOfCase(caseNamed(name), crash?.point)]);
  const violations = failed.map(({ name, rule }) => rule ?? caseNamed(name).rule);
  return searchWith(folder, record, options, (node, limits) =>
    shrinkCandidates(groups, violations, node, limits),
  );
}

/** Prepares the node, runs the search, and reports its outcome. Returns the exit code. */
async function searchWith(
  from: string,
  recorded: NodeRecord | undefined,
  options: ShrinkOptions,
  search: (node: BuiltNode, limits: ShrinkRunOptions) => Promise<Shrunk | NoReproducer>,
): Promise<number> {
  const spec = await nodeOfRun(from, recorded, options, logLine);
  await openOutputFile(options.out, '--out', signatures.reproducer);
  if (recorded !== undefined && !namesNode(options)) logLine(recordedNotice(from, spec));
  using interrupt = interruptSignal();
  const { signal } = interrupt;
  const node = await buildNode(spec, { logLine, signal });
  if (node.unmapped !== undefined) requireFakePeers({ obstacle: await whyNoFakePeers(node) });
  const record = signedRecord(nodeRecord(node), dirname(options.out));
  const limits = { record, signal, timeLimitMs: options.timeLimit };
  try {
    return await report(await search(node, limits), options, describeNode(spec));
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    printFailure({ ...notTestableScreen(error), node: describeNode(spec) });
    return noReproducerExitCode;
  }
}

/** Writes and prints the reproducer, or prints why there is none. Returns the exit code. */
async function report(
  outcome: Shrunk | NoReproducer,
  { out }: ShrinkOptions,
  node?: string,
): Promise<number> {
  if ('reason' in outcome) {
    logLine(describeNoReproducer(outcome));
    return noReproducerExitCode;
  }
  const { reproducer, runSteps } = outcome;
  await writeReproducer(out, reproducer);
  const found =
    runSteps === undefined
      ? 'A conformance test case reproduces the failure.'
      : `The reproducer needs ${reproducer.steps.length} of the run's ${runSteps} actions.`;
  printFailure({
    headline: reproducer.seen,
    ...(node !== undefined && { node }),
    steps: numberedSteps(describeSteps(reproducer.steps)),
    facts: [['note', found]],
    links: [],
    replay: replayCommand(out),
  });
  return 0;
}
