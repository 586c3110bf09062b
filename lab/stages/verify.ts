/** Runs a list of stages on a node, for `verify` on the command line and in the testkit. */
import { join } from 'node:path';
import { describeNode } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { screenViewerPage } from '../results/report/screen-viewer.ts';
import { runStages, type StageObserver, type StageSource, type Verdict } from './run-stages.ts';
import { findingsFile, removeStageReports, writeFailurePage, writeStageReports } from './stage-reports.ts';
import type { StageContext } from './stage.ts';

/** What a verdict is about. A later lab of the course has no node that could be started. */
export interface Subject {
  readonly node: Pick<BuiltNode, 'spec'>;
  /** Replaces the description of the node. */
  readonly description?: string;
  /** Replaces the verdict's screen. */
  readonly explain?: ((verdict: Verdict) => FailureScreen | undefined) | undefined;
}

/** Runs the stages, and writes the overall reports into the context's folder. */
export async function verifyStages(
  { node, explain, description = describeNode(node.spec) }: Subject,
  groups: StageSource,
  context: StageContext,
  observer?: StageObserver,
): Promise<Verdict> {
  await removeStageReports(context.out);

  const ended = await runStages(groups, { stopsAtFailure: true, ...context }, observer);
  const all: Row[] = ended.findings.length > 1 ? [['all findings', join(context.out, findingsFile)]] : [];
  const shown = explain?.(ended) ?? ended.screen;
  const screen = shown && { ...shown, node: description, links: [...shown.links, ...all] };
  const verdict = { ...ended, screen: screen && (await withReport(screen, ended, context.out)) };
  await writeStageReports(context.out, description, verdict.stages, verdict);
  return verdict;
}

/** A stage that the node's code has stopped, for example with an endless loop, has written no report of its own. */
async function withReport(
  screen: FailureScreen,
  { stages }: Verdict,
  folder: string,
): Promise<FailureScreen> {
  const stage = stages.findLast((each) => each.screen?.headline === screen.headline);
  if (screen.report !== undefined || stage?.recording === undefined) return screen;
  return { ...screen, report: await writeFailurePage(folder, screenViewerPage(screen, stage)) };
}
