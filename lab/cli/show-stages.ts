/** Shows the stages of `verify` while they run, and then their verdict. */
import { join } from 'node:path';
import { describeNode } from '../cluster/node-spec.ts';
import {
  showsFailure,
  tryAgainLabel,
  type FailureScreen,
  type Row,
} from '../results/report/failure-screen.ts';
import { interruptLines, passLines } from '../results/report/outcome-screen.ts';
import type { RunWatcher } from '../stages/cluster/run-watcher.ts';
import { findingsIn } from '../stages/findings.ts';
import { withPythonNote } from '../stages/python-note.ts';
import { exitCodeOf, isUnmet, outcomeOf } from '../stages/result.ts';
import type { EndedStage, StageSource, VerifyOutcome } from '../stages/run-stages.ts';
import { propertyPrefix } from '../stages/search/tally.ts';
import { verdictToJson } from '../stages/stage-json.ts';
import { formatLine, notTestedLines, stageLine } from '../stages/stage-lines.ts';
import { verifyFile } from '../stages/stage-reports.ts';
import type { Stage, StageContext } from '../stages/stage.ts';
import { interruptScreen, passScreen } from '../stages/verdict-screen.ts';
import { verifyStages, withOneReport, type Subject } from '../stages/verify.ts';
import { logLine, printerFor, printLine } from './log-line.ts';
import { failureText, logFailure, printOutcome, printFailure, terminalOptions } from './print-failure.ts';
import { progressLine } from './progress-line.ts';
import { framesOf } from './screen.ts';
import { reportBuilt } from './watch/watch.ts';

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
  /** Returns the screen of a failure so far, which is then shown while the remaining stages run in virtual time. */
  readonly screenSoFar?: () => FailureScreen | undefined;
  /** Commands that are shown if no stage failed. */
  readonly afterPass: readonly Row[];
}

/** A pass gets this many lines however many stages precede it, such as the replays of saved failures. */
const passLinesMin = 11;

export async function showStages(
  built: Subject,
  groups: StageSource,
  context: StageContext,
  presentation: Presentation,
): Promise<VerifyOutcome> {
  const { title, json, afterPass, afterFailure = [], listsSkipsAtFailure = false } = presentation;
  const print = printerFor(json);
  const node = built.description ?? describeNode(built.node.spec);
  reportBuilt();
  print(title);
  const verdict = await withProgress(built, groups, { ...context, onFailureFound: logFailure }, presentation);
  const { stages, screen, stopped } = verdict;
  const rerun = typeof presentation.rerun === 'string' ? presentation.rerun : presentation.rerun();
  const report: Row = ['report', join(context.out, verifyFile)];
  // What a single reported run has skipped says nothing about its stage. Like the properties of a search, it is in the report.
  const listed = stages
    .filter(({ seed }) => seed === undefined)
    .map((stage) => ({
      ...stage,
      checks: stage.checks.filter(({ name }) => !name.startsWith(propertyPrefix)),
    }));
  if (listsSkipsAtFailure && screen !== undefined && stopped === undefined)
    for (const line of notTestedLines(listed)) print(line);
  const shown = screen && {
    ...screen,
    replay: screen.replay ?? (showsFailure(screen) ? undefined : rerun),
    links: [...screen.links, ...afterFailure],
  };
  if (json) printLine(verdictToJson(node, { ...verdict, screen: shown }));
  else if (shown === undefined) {
    const above = isStore(built) ? stages.filter((stage) => hasLine(built, stage)).length : 0;
    printOutcome(
      passScreen(verdict, { links: [report, ...afterPass] }),
      Math.max(passLinesMin, passLines - above),
    );
  } else if (stopped === undefined) printFailure(withOneReport(shown, context.out), title.includes(node));
  else printOutcome(interruptScreen(verdict, [[tryAgainLabel, rerun], report]), interruptLines);
  return verdict;
}

function isStore({ node }: Subject): boolean {
  return node.spec.adapter !== undefined;
}

/** Most stores cannot have some of the stages, which a pass then names. */
function hasLine(built: Subject, stage: EndedStage): boolean {
  return !isStore(built) || outcomeOf(stage) !== 'skipped' || exitCodeOf(stage) !== 0;
}

/** If further stages run after a failure, their progress includes that failure, so that the user need not wait. */
async function withProgress(
  built: Subject,
  groups: StageSource,
  context: StageContext,
  { json, screenSoFar }: Presentation,
): Promise<VerifyOutcome> {
  const print = printerFor(json);
  let first: FailureScreen | undefined;
  let preview: string[] | undefined;
  const running = new Map<Stage, { readonly beganMs: number; readonly summary: string }>();
  let frame: (() => string | undefined) | undefined;
  const runWatcher: RunWatcher = {
    onStart(run) {
      const frames = framesOf(run);
      // Until the nodes are up, the stage's line says what the set-up waits for.
      if (process.stderr.isTTY) frame = () => (run.progress.phase === 'start' ? undefined : frames());
      return { [Symbol.dispose]: () => (frame = undefined) };
    },
  };
  const describe = (): string => {
    const lines = [...running].map(([{ name }, { beganMs, summary }]) =>
      formatLine({ name, summary, ms: performance.now() - beganMs }, 'running', terminalOptions()),
    );
    return frame?.() ?? [...(preview ?? []), ...lines].join('\n');
  };
  const showEarly = (screen: FailureScreen | undefined): void => {
    if (screen === undefined) return;
    if (process.stderr.isTTY) {
      preview ??= [
        '',
        failureText(withPythonNote(screen, built.node.spec), true),
        'Looking for further failures. Press Ctrl-C to stop.',
      ];
      // A stage in virtual time can delay the timer of the progress line.
      logLine(describe(), 'progress');
    } else if (preview === undefined) {
      preview = [];
      print(`Found so far: ${screen.headline}`);
    }
  };
  using _ = progressLine(describe, context.signal);
  return await verifyStages(
    built,
    groups,
    { ...context, runWatcher },
    {
      onProgress(stage, summary) {
        const startsVirtualStage = stage.isVirtual === true && !running.has(stage);
        running.set(stage, { beganMs: running.get(stage)?.beganMs ?? performance.now(), summary });
        if (startsVirtualStage && !json) showEarly(screenSoFar === undefined ? first : screenSoFar());
      },
      onStop: (stage) => void running.delete(stage),
      onEnd(_stage, result) {
        if (result === undefined) return;
        first ??= findingsIn(result)[0]?.screen;
        if (context.signal.aborted ? isUnmet(result) : hasLine(built, result))
          print(stageLine(result, terminalOptions()));
      },
    },
  );
}
