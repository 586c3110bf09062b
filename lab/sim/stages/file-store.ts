/** Writes the evidence of the stages into the context's folder. */
import { join } from 'node:path';
import { clusterFlag, commandFor, describeNode, unrecordedArguments } from '../../cluster/node-spec.ts';
import { writeLogs } from '../../results/run-store/node-logs.ts';
import { findingsToJson } from '../../conformance/api/render-findings.ts';
import { saveOutput } from '../../conformance/report/case-output.ts';
import { writeSuiteReports } from '../../conformance/report/write-suite-reports.ts';
import { writeReproducer } from '../../conformance/reproducer/reproducer.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { failedCases } from '../../conformance/runner/suite-result.ts';
import { reproducerOfCase } from '../../conformance/shrink/shrink-run.ts';
import { screenViewerPage } from '../../results/report/screen-viewer.ts';
import { nodeRecord, testedNode, type NodeRecord } from '../../results/run-store/node-record.ts';
import type { UnjudgedInfo } from '../../results/run-store/stored-run.ts';
import type { RunMode, SimulatedRun } from '../simulator/simulator.ts';
import { labCommand, replayCommand } from '../../support/lab-command.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { startOutput } from '../../conformance/stages/case-screens.ts';
import { checkRun } from '../../stages/check-run.ts';
import { createFolder } from '../../stages/cluster-stage.ts';
import { exitCodeOf, type StageResult } from '../../stages/result.ts';
import type { CheckedRun } from '../../stages/run-result.ts';
import { verdictOf } from '../../stages/run-stages.ts';
import { withReplayCommand } from '../../stages/shrink/replay-command.ts';
import { casesFormat } from '../../stages/stage-junit.ts';
import { removeStageReports, writeCiReports, writeFailurePage } from '../../stages/stage-reports.ts';
import { expectedFlag, type StageContext } from '../../stages/stage.ts';
import type { CaseFiles, SavedCases, SimulatedInfo, EvidenceSink } from './store.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import { writeSimulatedRun } from './write-simulated-run.ts';

export function apiLogFolder({ out }: StageContext): string {
  return join(out, 'api', 'nodes');
}

export function fileStore(node: TestedNode): EvidenceSink {
  const description = describeNode(node.spec);
  return {
    verifyCommand: (...flags) => commandFor('verify', node.spec, ...flags),
    async saveApiLogs(context, logs) {
      const path = apiLogFolder(context);
      await writeLogs(path, logs);
      return { logs, path };
    },
    async saveApi({ out }, stage) {
      const folder = join(out, 'api');
      await replaceFile(join(folder, 'api.json'), findingsToJson(stage.evidence.findings, exitCodeOf(stage)));
      await removeStageReports(folder);
      await writeCiReports(folder, description, verdictOf([stage]));
      return stage.screen && writeFailurePage(folder, screenViewerPage(stage.screen, stage));
    },
    async saveCases(files, cases) {
      const { folder, saveLinked } = files;
      const linkOf = await saveLinked?.(folder, cases.results);
      if (cases.run.obstacle instanceof NodeNotTestable)
        await saveOutput(folder, startOutput, cases.run.obstacle);
      const report = await writeSuiteReports(folder, { ...cases, linkOf, record: nodeRecord(node) });
      return { report, replays: await saveReproducers(node, files, cases) };
    },
    saveCaseVerdict: ({ folder }, stage, headline) =>
      writeCiReports(folder, description, { ...verdictOf([stage]), headline }, casesFormat),
    saveRun: (...args) => saveRun(node, ...args),
  };
}

/** Returns the commands that replay the saved reproducers, by test case. */
async function saveReproducers(
  node: TestedNode,
  { folder, reproducerFile }: CaseFiles,
  { run, results, worst }: SavedCases,
): Promise<Map<string, string>> {
  const commands = new Map<string, string>();
  for (const result of failedCases(results).filter((each) => run.results.includes(each))) {
    const { testCase, seen, crash } = result;
    const beside = crash && join(folder, `${testCase.name}.json`);
    const file = (result === worst ? reproducerFile : undefined) ?? beside;
    if (file === undefined) continue;
    await writeReproducer(file, reproducerOfCase(testCase.name, seen, nodeRecord(node), crash?.point));
    if (!run.simulated.has(testCase.name))
      commands.set(testCase.name, [replayCommand(file), ...clusterFlag(node.spec)].join(' '));
  }
  return commands;
}

/** Returns the `node.json` of a simulated run, which never has a container. */
export function simulatedRecord({ spec, program }: TestedNode, simulated: RunMode): NodeRecord {
  const source = spec.program.kind === 'course' ? { ...spec.program, image: undefined } : program;
  return { ...nodeRecord({ spec, program: source, kind: 'process' }), simulated };
}

async function saveRun(
  node: TestedNode,
  context: StageContext,
  run: SimulatedRun,
  { mode, details, name, fixed }: SimulatedInfo,
): Promise<StageResult<CheckedRun>> {
  const { spec } = node;
  const record = simulatedRecord(node, mode);
  const usualName = mode.invariants === true ? 'sim' : `sim-${spec.program.kind}`;
  const runId = await createFolder(context.out, { plan: run.plan, name, fixed }, usualName, record);
  const directory = join(context.out, runId);
  await writeSimulatedRun(directory, run);
  const info: UnjudgedInfo = {
    runId,
    directory,
    cluster: 'sim',
    node: testedNode(record),
    tested: describeNode(spec),
    command: labCommand,
    replay:
      fixed?.replay ??
      [replayCommand(directory), ...unrecordedArguments(spec), ...expectedFlag(context)].join(' '),
    durationsMs: { start: 0, run: Math.round(run.virtualSeconds * 1_000) },
    ...details,
    shrunkScenario:
      details.shrunkScenario && withReplayCommand(details.shrunkScenario, directory, spec, context),
  };
  return checkRun(run, info, context, run.judgement);
}
