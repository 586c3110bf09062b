/** Decides which checkpoints `verify` runs, and which step the student works on next. */
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import type { Progress } from '../stages/progress.ts';
import { asRequired, exitCodeOf, outcomeOf, skippedStage, type StageResult } from '../stages/result.ts';
import type { Verdict } from '../stages/run-stages.ts';
import { isUnmet } from '../stages/selection/selection-stage.ts';
import type { Selection } from '../stages/selection/selection.ts';
import type { Stage } from '../stages/stage.ts';
import type { CheckpointResult, RunCheckpoint } from './checkpoint.ts';
import { stepSelection, type Step } from './steps.ts';
import { failureOf, stepListing, stepsTeaching } from './teaching-step.ts';

/** The stages of one call. Each is chosen when the one before it has ended. */
export class StepStages {
  readonly #steps: readonly Step[];
  readonly #run: RunCheckpoint;
  readonly #results = new Map<Step, CheckpointResult>();
  #stop: { readonly step: Step; readonly result: CheckpointResult } | undefined;

  constructor(steps: readonly Step[], run: RunCheckpoint) {
    this.#steps = steps;
    this.#run = run;
  }

  /** The step that did not pass. */
  get next(): Step | undefined {
    return this.#stop?.step;
  }

  /** Runs the given steps until one does not pass. */
  *only(selected: readonly Step[]): Generator<Stage[]> {
    for (const step of selected) if (this.#stop === undefined) yield [this.#stageOf(step)];
  }

  /** Runs the steps that are left until one does not pass. The last step is always left, so that something runs. */
  async *resume(progress: Progress): AsyncGenerator<Stage[]> {
    const { outcomes } = progress;
    const left = this.#steps.filter((step) => !outcomes.has(step.id) || step === this.#steps.at(-1));
    // A step that could not run on this machine or design must not delay every call.
    const skipped = this.#steps.filter(({ id }) => outcomes.get(id) === 'skipped');
    for (const step of new Set([...left, ...skipped])) {
      yield [this.#stageOf(step)];
      const result = this.#results.get(step);
      if (result === undefined) return;
      const isUnexplained = exitCodeOf(result) === 3 && result.lacks === undefined;
      const earlier = this.#steps
        .slice(0, this.#steps.indexOf(step))
        .filter((each) => !this.#results.has(each) && each.api.length + each.cases.length > 0);
      if (earlier.length > 0 && (isUnmet(result) ? isUnexplained : step.endsLab))
        yield [this.#recheck(earlier, step)];
      // After a regression, a lab's last step is left too, so that the earlier steps are checked again.
      if (this.#stop !== undefined) outcomes.delete(this.#stop.step.id);
      else outcomes.set(step.id, outcomeOf(result) === 'passed' ? 'passed' : 'skipped');
      await progress.save();
      if (this.#stop !== undefined) return;
    }
  }

  /** Returns the screen of the step to work on, with links to the tutorial. */
  explain({ screen }: Verdict): FailureScreen | undefined {
    if (this.#stop?.result.screen === undefined) return screen;
    const { step, result } = this.#stop;
    const at = this.#steps.indexOf(step);
    const teaching = stepsTeaching(this.#steps.slice(0, at + 1), failureOf(result).rule);
    const other = teaching.includes(step) ? undefined : teaching[0];
    const links: Row[] = [
      ...this.#stop.result.screen.links,
      ['next step', `${step.id}: ${step.title} (${at + 1} of ${this.#steps.length})`],
      ['read', step.link],
      ...(other === undefined ? [] : [['taught in', other.link] as const]),
    ];
    return { ...this.#stop.result.screen, links };
  }

  #stageOf(step: Step): Stage {
    return {
      name: `step ${step.id}`,
      run: async (context) => {
        context.onProgress?.(step.title);
        const ran = await this.#run(context, await stepSelection(step));
        const result = step.optional && ran.lacks === 'feature' ? leftOut(step) : asRequired(ran);
        this.#results.set(step, result);
        if (isUnmet(result)) this.#stop = { step, result };
        return { ...result, summary: step.title };
      },
    };
  }

  /** Runs the API checks and test cases of earlier steps in one pool. Their plans would take too long. */
  #recheck(earlier: readonly Step[], current: Step): Stage {
    return {
      name: 'earlier steps',
      run: async (context) => {
        const result = await this.#run(context, pooled(await Promise.all(earlier.map(stepSelection))));
        for (const step of earlier) this.#results.set(step, result);
        if (!isUnmet(result))
          return {
            ...result,
            summary: `API checks and test cases of ${describeSteps(earlier, this.#steps)}`,
          };
        const step = stepListing(earlier, failureOf(result).name);
        this.#stop = { step: step ?? current, result };
        return step === undefined ? result : { ...result, summary: `step ${step.id} did not pass this time` };
      },
    };
  }
}

function pooled(selections: readonly Selection[]): Selection {
  const all = <T>(of: (selection: Selection) => readonly T[]): T[] => [...new Set(selections.flatMap(of))];
  return {
    api: all(({ api }) => api),
    cases: all(({ cases }) => cases),
    needs: all(({ needs }) => needs),
    plans: [],
  };
}

function leftOut({ id, needs, link }: Step): StageResult {
  return skippedStage(`step ${id}`, 'feature', {
    reason: 'this step is optional',
    remedy: `To start it, read ${link}. It needs the features ${needs.join(', ')}.`,
  });
}

/** Names some of the steps briefly: "1.1 to 2.3, 2.5". */
export function describeSteps(some: readonly Step[], all: readonly Step[]): string {
  const ranges = Map.groupBy(some, (step, at) => all.indexOf(step) - at);
  return [...ranges.values()]
    .map((range) => [...new Set([range[0]?.id, range.at(-1)?.id])].join(' to '))
    .join(', ');
}
