/** Runs a list of stages on a node, for `verify` on the command line and in the testkit. */
import { join } from 'node:path';
import { describeNode } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { screenViewerPage } from '../results/report/screen-viewer.ts';
import { withScreen } from './findings.ts';
import { withPythonNote } from './python-note.ts';
import { EvidenceCopies } from './report/evidence-copies.ts';
import { writeVerifyReport } from './report/write-verify-report.ts';
import { runStages, type StageObserver, type StageSource, type VerifyOutcome } from './run-stages.ts';
import {
  findingsFile,
  removeStageReports,
  verifyFile,
  writeCallReports,
  writeFailurePage,
} from './stage-reports.ts';
import type { StageContext } from './stage.ts';

/** What a verdict is about. A later lab of the course has no node that could be started. */
export interface Subject {
  readonly node: Pick<BuiltNode, 'spec'>;
  /** Replaces the description of the node. */
  readonly description?: string;
  /** Replaces the verdict's screen. */
  readonly explain?:
    | ((verdict: VerifyOutcome) => Promise<FailureScreen | undefined> | FailureScreen | undefined)
    | undefined;
}

/** Runs the stages, and writes the overall reports into the context's folder. */
export async function verifyStages(
  { node, explain, description = describeNode(node.spec) }: Subject,
  groups: StageSource,
  context: StageContext,
  observer?: StageObserver,
): Promise<VerifyOutcome> {
  const { out } = context;
  await removeStageReports(out);
  const copies = new EvidenceCopies();
  const ended = await runStages(
    groups,
    { stopsAtFailure: true, ...context },
    {
      ...observer,
      onEnd(stage, result) {
        if (result !== undefined) copies.add(result);
        observer?.onEnd?.(stage, result);
      },
    },
  );
  const shown = (await explain?.(ended)) ?? ended.screen;
  let screen =
    shown &&
    withReportLink({ ...withPythonNote(shown, node.spec), node: description }, out, ended.findings.length);
  // A simulation error blocks all later stages.
  const last = ended.stages.at(-1);
  if (screen?.isSimulationError === true && last?.recording !== undefined) {
    screen = { ...screen, report: await writeFailurePage(out, screenViewerPage(screen, last)) };
    copies.add({ ...last, checks: withScreen(last.checks, screen) });
  }
  // A step that was found to be unfinished before an interrupt keeps its screen.
  const stopped = shown?.headline === ended.screen?.headline ? ended.stopped : undefined;
  const verdict = { ...ended, screen, stopped };
  await writeCallReports(out, description, verdict);
  await writeVerifyReport(out, description, verdict, copies);
  return verdict;
}

/** Adds the link to the report. `findingsFile` and `verifyFile` have the same page. */
function withReportLink(screen: FailureScreen, out: string, findings: number): FailureScreen {
  const [label, file] = findings > 1 ? ['all findings', findingsFile] : ['all stages', verifyFile];
  return { ...screen, links: [[label, join(out, file)], ...screen.links] };
}

/** Leaves the terminal one report: that of the failure, or that of all stages if there are further findings. */
export function withOneReport(screen: FailureScreen, out: string): FailureScreen {
  const overall = [verifyFile, findingsFile].map((file) => join(out, file));
  return {
    ...screen,
    report: (screen.bugs === undefined ? screen.report : undefined) ?? overall[0],
    links: screen.links.filter(([, path]) => !overall.includes(path)),
  };
}
