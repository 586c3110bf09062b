/** Writes the logs and the reports of the stage `api`. */
import { join } from 'node:path';
import { describeNode } from '../../cluster/node-spec.ts';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import { screenViewerPage } from '../../results/report/screen-viewer.ts';
import { writeLogs } from '../../results/run-store/node-logs.ts';
import { savedTestFile } from '../../results/run-store/saved-test.ts';
import { saveTests } from '../../stages/save-reproducer.ts';
import { exitCodeOf, type StageResult } from '../../stages/result.ts';
import { verdictOf, type EndedStage } from '../../stages/run-stages.ts';
import { removeStageReports, writeCiReports, writeFailurePage } from '../../stages/stage-reports.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { ApiEvidence } from './examination.ts';
import { findingsToJson } from './render-findings.ts';

export function apiLogFolder({ out }: StageContext): string {
  return join(out, 'api', 'nodes');
}

export async function saveApiLogs(context: StageContext, logs: NodeLogs): Promise<NodeOutput> {
  const path = apiLogFolder(context);
  await writeLogs(path, logs);
  return { logs, path };
}

/** Resolves with the command that replays it. */
export function saveApiReproducer(node: TestedNode, context: StageContext, tests: string): Promise<string> {
  return saveTests(join(context.out, 'api', savedTestFile), tests, node, context);
}

/** Resolves with the path of the failure's page, if there is one. */
export async function saveApi(
  node: TestedNode,
  { out }: StageContext,
  stage: EndedStage & StageResult<ApiEvidence>,
): Promise<string | undefined> {
  const folder = join(out, 'api');
  await replaceFile(join(folder, 'api.json'), findingsToJson(stage.evidence.findings, exitCodeOf(stage)));
  await removeStageReports(folder);
  await writeCiReports(folder, describeNode(node.spec), verdictOf([stage]));
  return stage.screen && writeFailurePage(folder, screenViewerPage(stage.screen, stage));
}
