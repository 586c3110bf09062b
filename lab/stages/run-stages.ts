/** Runs stages, and derives the verdict of all of them. After a failure, only files and those in virtual time still run. */
import { worstExitCode, type ExitCode } from '../check/exit-code.ts';
import { describeOutages, type Outage } from '../check/facts/outage.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { firstCause, LabError } from '../support/lab-error.ts';
import { distinctFindings, screenOf, screenOfAll } from './findings.ts';
import {
  asRequired,
  exitCodeOf,
  inconclusiveStage,
  outcomeOf,
  type Finding,
  type StageResult,
} from './result.ts';
import { StageError, type Stage, type StageContext } from './stage.ts';

/** The stages of a group share the cores, and the first failure stops the others. Groups run one after another. */
export type StageGroups = readonly (readonly Stage[])[];

/** A generator can choose each group when the one before it has ended. */
export type StageSource = Iterable<readonly Stage[]> | AsyncIterable<readonly Stage[]>;

export interface EndedStage extends StageResult {
  readonly name: string;
  readonly ms: number;
}

export interface StageObserver {
  /** Called when a stage starts and whenever it has new progress to show. */
  onProgress?(stage: Stage, text: string): void;
  /** Called as soon as a stage has stopped running. `onEnd` waits for the earlier stages of its group. */
  onStop?(stage: Stage): void;
  /** `result` is undefined if the stage was stopped before it had one. */
  onEnd?(stage: Stage, result: EndedStage | undefined): void;
}

export interface VerifyOutcome {
  readonly exitCode: ExitCode;
  /** The stages that have a result, in the order of the groups. */
  readonly stages: readonly EndedStage[];
  /** Worst first. */
  readonly findings: readonly Finding[];
  /** Explains the exit code, unless that is due only to skipped checks. */
  readonly screen: FailureScreen | undefined;
  /** The headline of a single run or suite, for a verdict without a screen. */
  readonly headline?: string;
  /** Set if `screen` is about an interrupt. */
  readonly stopped?: readonly StoppedStage[] | undefined;
}

/** A stage that was stopped before it had a result. */
interface StoppedStage {
  readonly name: string;
  readonly ms: number;
  readonly how: string;
  /** The stage's last line of progress. */
  readonly position: string;
}

export async function runStages(
  groups: StageSource,
  context: StageContext,
  observer: StageObserver = {},
): Promise<VerifyOutcome> {
  const stages: EndedStage[] = [];
  let isComplete = true;
  const stopped: StoppedStage[] = [];
  const outages: (Outage | undefined)[] = [];
  const onClusterInterrupted = (outage: Outage | undefined): void => void outages.push(outage);
  for await (const group of groups) {
    if (stages.some(endsAll) && !group.every(({ isVirtual, isFile }) => isVirtual ?? isFile)) continue;
    const informed = { ...context, onClusterInterrupted, findings: distinctFindings(stages) };
    if (group.some(({ isNeeded }) => isNeeded?.(informed) === false)) continue;
    const ended = await runGroup(group, informed, observer, stopped);
    stages.push(...ended);
    isComplete = ended.length === group.length;
    if (!isComplete || ended.some(({ blocks }) => blocks)) break;
  }
  const verdict = verdictOf(stages);
  if (isComplete || stages.some(endsAll)) return verdict;
  const screen = interruptedScreen(stages, stopped, outages, context.out);
  return worstExitCode([verdict.exitCode, 3]) === 3 ? { ...verdict, exitCode: 3, screen, stopped } : verdict;
}

/** Does not claim that nothing has failed, because a stall takes long to prove. */
function interruptedScreen(
  stages: readonly EndedStage[],
  stopped: readonly StoppedStage[],
  outages: readonly (Outage | undefined)[],
  out: string,
): FailureScreen {
  const ended = stages.map((stage): Row => [stage.name, `${outcomeOf(stage)}: ${stage.summary}`]);
  const reports = stages.flatMap((stage): Row[] => {
    const { report } = screenOf(stage) ?? {};
    return report === undefined ? [] : [[stage.name, report]];
  });
  return {
    verdict: 'undecided',
    headline: `Interrupted before all stages had run. ${describeOutages(outages)}`.trim(),
    facts: [
      ...ended,
      ...stopped.map(({ name, how, position }): Row => [
        name,
        position === '' ? how : `${how}; last: ${position}`,
      ]),
    ],
    links: [...reports, ['evidence', out]],
  };
}

export function verdictOf(stages: readonly EndedStage[]): VerifyOutcome {
  const exitCode = exitCodeOf(asRequired({ checks: stages.flatMap(({ checks }) => checks) }));
  const worst = stages.find((stage) => exitCodeOf(stage) === exitCode && screenOf(stage) !== undefined);
  const findings = distinctFindings(stages);
  return {
    exitCode,
    stages,
    findings,
    screen: exitCode === 0 ? undefined : worst && screenOfAll(worst, findings),
  };
}

function endsAll(stage: EndedStage): boolean {
  return outcomeOf(stage) === 'failed' || stage.blocks === true;
}

async function runGroup(
  group: readonly Stage[],
  context: StageContext,
  observer: StageObserver,
  stopped: StoppedStage[],
): Promise<EndedStage[]> {
  const stop = new AbortController();
  const signal = AbortSignal.any([context.signal, stop.signal]);
  const endsGroup = (result: EndedStage | undefined): boolean =>
    result !== undefined && (context.stopsAtFailure === false ? result.blocks === true : endsAll(result));
  const running = group.map((stage) => {
    const onProgress = (text: string): void => observer.onProgress?.(stage, text);
    const ending = runStage(stage, { ...context, signal, onProgress }, stopped).finally(() =>
      observer.onStop?.(stage),
    );
    const stopsOthers = ending.then(endsGroup, () => true);
    return { stage, ending, settled: stopsOthers.then((stops) => stops && stop.abort()) };
  });
  const ended: EndedStage[] = [];
  try {
    // The results are reported in the group's order up to the first failure, as if the stages had run in turn.
    for (const { stage, ending } of running) {
      const result = await ending;
      observer.onEnd?.(stage, result);
      if (result !== undefined) ended.push(result);
      if (endsGroup(result)) break;
    }
  } finally {
    await Promise.all(running.map(({ settled }) => settled));
  }
  return ended;
}

/** Resolves with undefined, and adds to `stopped`, if the stage was stopped before it had found a failure. */
async function runStage(
  stage: Stage,
  context: StageContext,
  stopped: StoppedStage[],
): Promise<EndedStage | undefined> {
  const { name } = stage;
  const isAborted = (): boolean => context.signal.aborted;
  if (isAborted()) return undefined;
  const beganMs = performance.now();
  context.onProgress?.('');
  let position = '';
  const onProgress = (text: string): void => {
    if (!isAborted()) position = text;
    context.onProgress?.(text);
  };
  const noteStop = (how: string): number =>
    stopped.push({ name, how, position, ms: performance.now() - beganMs });
  let result: StageResult;
  try {
    result = await stage.run({ ...context, onProgress });
  } catch (thrown) {
    const error = firstCause(thrown);
    if (!(error instanceof LabError)) throw thrown;
    if (isAborted() || error.code === 'interrupted') {
      noteStop(error.code === 'interrupted' ? error.message : 'interrupted');
      return undefined;
    }
    if (error instanceof StageError) result = error.resultOf(name);
    else if (error.code === 'usage' || stage.isFile === true) throw thrown;
    else result = { ...inconclusiveStage(name, 'lab', error.message), blocks: true };
  }
  // Ctrl-C during the search for a reproducer ends only that search.
  if (isAborted() && outcomeOf(result) !== 'failed') {
    noteStop('interrupted');
    return undefined;
  }
  return { ...result, name, ms: performance.now() - beganMs };
}
