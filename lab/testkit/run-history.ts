import { join } from 'node:path';
import * as z from 'zod';
import { propertyToJson, skipToJson, type PropertyJson } from '../results/report/check-json.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { failureToExplain } from '../explain/story/build-story.ts';
import { runFailure } from '../results/report/run-failure.ts';
import { testedOf, type RunInfo } from '../results/report/run-info.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { seconds } from '../check/format.ts';
import { describeFault } from '../formats/plan/describe-fault.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { Run } from '../check/facts/facts.ts';
import type { PropertyResult, SkippedCheck } from '../check/property.ts';
import {
  overall,
  propertyNames,
  workloadPropertyNames,
  type Judgement,
  type OverallVerdict,
} from '../check/verdict.ts';
import { terminalLanguage } from '../stages/run-result.ts';
import { noArguments } from './check-arguments.ts';
import { guardMethods } from './guard.ts';

/** A finished run: its history, its verdict and its folder. */
export class RunHistory implements Run {
  readonly plan: Plan;
  /** The lines of `history.jsonl`. */
  readonly history: readonly HistoryEvent[];
  readonly judgement: Judgement;
  readonly info: RunInfo;

  constructor({ plan, history }: Run, judgement: Judgement, info: RunInfo) {
    this.plan = plan;
    this.history = history;
    this.judgement = judgement;
    this.info = info;
    guardMethods<RunHistory>(this, {
      property: {
        parameters: { name: z.enum([...propertyNames, ...workloadPropertyNames]) },
        example: "'linearizable'",
        isSync: true,
      },
      withoutExpectedFailures: { ...noArguments, isSync: true },
    });
  }

  /** The verdict over all properties: `pass`, `fail`, `undecided`, or `error` if the lab itself failed. */
  get verdict(): OverallVerdict {
    return this.judgement.verdict;
  }

  /** The faults, properties and sub-checks that the verdict does not cover, each with a reason and a remedy. */
  get skipped(): readonly SkippedCheck[] {
    return this.judgement.skipped.map(skipToJson);
  }

  /** The run's folder, with its plan, its history and its reports. */
  get directory(): string {
    return this.info.directory;
  }

  get report(): string {
    return join(this.directory, 'report.html');
  }

  /** Returns this run as the assertions see it: without the failures that the setting `expectedFailures` accepts. */
  withoutExpectedFailures(): RunHistory {
    return new RunHistory(this, this.judgement.remaining ?? this.judgement, this.info);
  }

  /** Returns the result of one property by its name in docs/reference/results.md, or undefined if it was skipped. */
  property(name: string): PropertyJson | undefined {
    const result = propertyIn(this, name);
    return result && propertyToJson(result);
  }
}

export function propertyIn(run: RunHistory, name: string): PropertyResult | undefined {
  return run.judgement.properties.find((property) => property.name === name);
}

/** A CI log may be all that the reader has, so a message gets more lines than a terminal's screen. */
const messageLines = 60;

export function renderScreen(screen: FailureScreen): string {
  return renderFailure(screen, { lines: messageLines });
}

/** Explains the given properties of a run, as the command line does if they did not pass. */
export function describeRun(run: RunHistory, properties: readonly PropertyResult[]): string {
  const { info, report, judgement } = run;
  const open = properties.filter(({ outcome }) => outcome !== 'passed');
  if (open.length === 0) return `Tested: ${testedOf(info)}\nReport: ${report}`;
  // A crash may explain why the cluster did not respond.
  const alive = propertyIn(run, 'alive');
  const shown = alive?.outcome === 'failed' && !open.includes(alive) ? [...open, alive] : open;
  const screenOf = (some: readonly PropertyResult[]): FailureScreen =>
    runFailure({ ...judgement, ...overall(some), properties: some }, info, terminalLanguage());
  const { exception } = alive?.outcome === 'failed' ? screenOf([alive]) : {};
  const screen = { ...screenOf(shown), ...(exception && { exception }) };
  const explained = failureToExplain(shown) ?? open[0];
  const { details = [], events = [] } = explained?.evidence[0] ?? {};
  const lines =
    events.length === 0 ? '' : `history.jsonl, lines ${events.map((index) => index + 1).join(', ')}`;
  return renderScreen({
    ...screen,
    output: explained?.name === 'linearizable' ? details : (screen.output ?? []),
    notes: [['evidence', lines], ['faults', describeFaults(judgement)], ...(screen.notes ?? [])],
  });
}

function describeFaults({ facts }: Judgement): string {
  const steps = facts.steps.flatMap(({ fault, nodes, times: [, activeNs, , overNs], last }) => {
    const what = describeFault(fault, nodes);
    const { stage, reason = 'no reason was given' } = last.value;
    if (stage === 'skipped') return `${what} was skipped: ${reason}`;
    return stage === 'over' ? `${what}, ${seconds(activeNs)} to ${seconds(overNs)}` : [];
  });
  return steps.join('; ');
}
