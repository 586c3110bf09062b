/** Shows the stages of `verify` while they run, and then their verdict. */
import { join } from 'node:path';
import { describeNode } from '../cluster/node-spec.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { withoutRepeating } from '../stages/findings.ts';
import { withPythonNote } from '../stages/python-note.ts';
import type { Finding } from '../stages/result.ts';
import type { StageSource, Verdict } from '../stages/run-stages.ts';
import { formatLine, notTestedLines, stageLine, verdictLines } from '../stages/stage-lines.ts';
import { verdictToJson, verifyFile } from '../stages/stage-reports.ts';
import type { Stage, StageContext } from '../stages/stage.ts';
import { verifyStages, withReportLink, type Subject } from '../stages/verify.ts';
import { printerFor, printLine } from './log-line.ts';
import { printFailure, terminalOptions } from './print-failure.ts';
import { progressLine } from './progress-line.ts';
import { reportBuilt } from './watch.ts';

interface Presentation {
  readonly title: string;
  /** Whether standard output is reserved for the results as JSON. */
  readonly json: boolean;
  /** The command that runs the stages again. A function is called after they have ended. */
  readonly rerun: string | (() => string);
  /** Further commands that are shown below a failure. */
  readonly afterFailure?: readonly Row[];
  /** Whether skipped checks are listed above a failure too, because a call rarely ends without one. */
  readonly listsSkipsAtFailure?: boolean;
  /** Returns the screen of a failure so far, which is then shown before the remaining stages in virtual time. */
  readonly screenSoFar?: () => FailureScreen | undefined;
  /** Lines that are shown if no stage failed. */
  readonly afterPass: readonly string[];
}

export async function showStages(
  built: Subject,
  groups: StageSource,
  context: StageContext,
  presentation: Presentation,
): Promise<Verdict> {
  const { title, json, afterPass, listsSkipsAtFailure = false, screenSoFar } = presentation;
  const print = printerFor(json);
  const node = built.description ?? describeNode(built.node.spec);
  reportBuilt();
  print(title);
  let shown: FailureScreen | undefined;
  const showEarly = (): void => {
    shown = screenSoFar?.();
    if (shown !== undefined)
      printFailure(
        withCommands(
          withReportLink(withPythonNote(shown, built.node.spec), context.out),
          shown.verdict !== 'undecided',
          presentation,
        ),
        true,
      );
  };
  const { verdict, explained } = await withProgress(built, groups, context, json, screenSoFar && showEarly);
  const { exitCode } = verdict;
  if (shown !== undefined && isSameFailure(shown, verdict.screen)) return verdict;
  const needsFix = exitCode === 1 || exitCode === 2 || verdict.screen?.verdict === 'unfinished';
  const screen = verdict.screen && withCommands(verdict.screen, needsFix, presentation);
  if (listsSkipsAtFailure && screen !== undefined)
    for (const line of notTestedLines(verdict.stages)) print(line);
  if (json) printLine(verdictToJson(node, { ...verdict, screen }));
  else if (screen !== undefined)
    printFailure(
      explained ? withoutRepeating(explained, screen, verdict.findings) : screen,
      title.includes(node),
    );
  else
    print(
      [
        '',
        ...verdictLines(node, verdict, terminalOptions()),
        '',
        `Report: ${join(context.out, verifyFile)}`,
        ...afterPass,
      ].join('\n'),
    );
  return verdict;
}

function withCommands(
  screen: FailureScreen,
  needsFix: boolean,
  { rerun, afterFailure = [] }: Presentation,
): FailureScreen {
  const command: Row = [needsFix ? 'after a fix' : 'rerun', typeof rerun === 'string' ? rerun : rerun()];
  return { ...screen, links: [...screen.links, command, ...afterFailure] };
}

function isSameFailure(one: FailureScreen, other: FailureScreen | undefined): boolean {
  return one.headline === other?.headline && one.report === other.report;
}

/** If further stages start after a failure, explains that failure first, so that the user need not wait for them. */
async function withProgress(
  built: Subject,
  groups: StageSource,
  context: StageContext,
  json: boolean,
  showEarly: (() => void) | undefined,
): Promise<{ readonly verdict: Verdict; readonly explained: Finding | undefined }> {
  const print = printerFor(json);
  let first: Finding | undefined;
  let explained: Finding | undefined;
  const running = new Map<Stage, { readonly beganMs: number; readonly summary: string }>();
  using _ = progressLine(() =>
    [...running]
      .map(([{ name }, { beganMs, summary }]) =>
        formatLine({ name, summary, ms: performance.now() - beganMs }, 'running', terminalOptions()),
      )
      .join('\n'),
  );
  const verdict = await verifyStages(built, groups, context, {
    onProgress(stage, summary) {
      const startsVirtualStage = !json && stage.isVirtual === true && !running.has(stage);
      if (startsVirtualStage && showEarly !== undefined) showEarly();
      else if (startsVirtualStage && first !== undefined && explained === undefined) {
        explained = first;
        printFailure(withPythonNote(first.screen, built.node.spec));
        print('\nThe remaining stages look for further failures. Press Ctrl-C to stop them.');
      }
      running.set(stage, { beganMs: running.get(stage)?.beganMs ?? performance.now(), summary });
    },
    onStop: (stage) => void running.delete(stage),
    onEnd(_stage, result) {
      first ??= result?.findings?.[0];
      if (result !== undefined) print(stageLine(result, terminalOptions()));
    },
  });
  return { verdict, explained };
}
