/** Decides which checkpoints `verify` runs, and which step the student works on next. */
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { SavedProgress } from '../../stages/progress.ts';
import { asRequired, exitCodeOf, isUnmet, outcomeOf, skippedStage } from '../../stages/result.ts';
import { selectionOf, type Selection } from '../stages/selection.ts';
import type { Stage } from '../../stages/stage.ts';
import { countOf } from '../../support/count-of.ts';
import type { CheckpointResult, Checkpoints } from './checkpoint.ts';
import { labEndSelection, simulatedSelection } from './lab-end.ts';
import { substepsOf, type Substep } from './substeps.ts';
import { stepSelection, type TutorialStep } from './steps.ts';
import { stopScreen, type Stop } from './stop-screen.ts';
import { failureOf, stepListing } from './teaching-step.ts';

/** The stages of one call. Each is chosen when the one before it has ended. */
export class StepStages {
  readonly #steps: readonly TutorialStep[];
  readonly #checkpoints: Checkpoints;
  /** False for a node without the simulation protocol, which runs in real time. */
  readonly #isVirtual: boolean;
  readonly #results = new Map<TutorialStep, CheckpointResult>();
  #stop: Stop | undefined;
  /** The steps whose substeps do not apply to the node's design. */
  readonly #withoutSubsteps = new Set<TutorialStep>();

  constructor(steps: readonly TutorialStep[], checkpoints: Checkpoints) {
    this.#steps = steps;
    this.#checkpoints = checkpoints;
    this.#isVirtual = checkpoints.clockFor({ kind: 'case' }) === 'virtual';
  }

  /** The step that did not pass. */
  get next(): TutorialStep | undefined {
    return this.#stop?.step;
  }

  /** The value of `--step` that repeats the result which stopped the call. */
  get stepsToRepeat(): string | undefined {
    return this.#stop?.repeatedBy ?? this.next?.id;
  }

  /** The substep of `next` that did not pass. */
  get nextSubstep(): Substep | undefined {
    return this.#stop?.substep;
  }

  /** The result that stopped the call, or else that of the last step. */
  get lastResult(): CheckpointResult | undefined {
    return this.#stop?.result ?? [...this.#results.values()].at(-1);
  }

  /** Runs the given steps until one does not pass. */
  *only(selected: readonly TutorialStep[]): Generator<Stage[]> {
    for (const step of selected) {
      if (this.#stop === undefined) yield [this.#stageOf(step)];
      if (this.#endsLab(step)) yield [this.#labEnd(step, selected)];
    }
  }

  /** Runs the steps that are left until one does not pass. The last step is always left, so that something runs. */
  async *resume(progress: SavedProgress): AsyncGenerator<Stage[]> {
    const { outcomes } = progress;
    const left = this.#steps.filter((step) => !outcomes.has(step.id) || step === this.#steps.at(-1));
    // A step that could not run on this machine or design must not delay every call.
    const skipped = this.#steps.filter(({ id }) => outcomes.get(id) === 'skipped');
    for (const step of new Set([...left, ...skipped])) {
      yield* this.#substepsAndCheckpoint(step);
      const result = this.#results.get(step);
      if (result === undefined) return;
      const earlier = this.#steps
        .slice(0, this.#steps.indexOf(step))
        .filter((each) => !this.#results.has(each) && each.api.length + each.cases.length > 0);
      if (earlier.length > 0 && this.#needsRecheck(step, result)) yield [this.#recheck(earlier, step)];
      if (this.#endsLab(step)) yield [this.#labEnd(step, this.#steps)];
      // After a regression, the current step is left too, so that the earlier ones are checked again.
      if (this.#stop === undefined)
        outcomes.set(step.id, outcomeOf(result) === 'passed' ? 'passed' : 'skipped');
      else if (this.#stop.result.hasCrashed !== true) outcomes.delete(this.#stop.step.id);
      await progress.save();
      if (this.#stop !== undefined) return;
    }
  }

  *#substepsAndCheckpoint(step: TutorialStep): Generator<Stage[]> {
    for (const substep of this.#isVirtual ? substepsOf(step) : []) {
      yield [this.#substepStage(step, substep)];
      if (this.#stop !== undefined) return;
      if (this.#withoutSubsteps.has(step)) break;
    }
    yield [this.#stageOf(step)];
  }

  /** In real time, the earlier steps take too long for every call. */
  #needsRecheck(step: TutorialStep, result: CheckpointResult): boolean {
    if (this.#isVirtual) return result.hasCrashed !== true;
    return isUnmet(result) ? exitCodeOf(result) === 3 && result.lacks === undefined : step.endsLab;
  }

  #endsLab(step: TutorialStep): boolean {
    const result = this.#results.get(step);
    const hasPassed = this.#stop === undefined && result !== undefined && outcomeOf(result) === 'passed';
    return hasPassed && step.endsLab && this.#isVirtual;
  }

  /** Returns the screen of the step to work on, with links to the tutorial. Undefined if none has stopped the call. */
  explain(): FailureScreen | undefined {
    // After a regression, the student has also read steps beyond the one that fails.
    const reached = this.#steps.findLast((each) => this.#results.has(each));
    return this.#stop && stopScreen(this.#steps, this.#stop, reached);
  }

  #stageOf(step: TutorialStep): Stage {
    return {
      name: `step ${step.id}`,
      run: async (context) => {
        context.onProgress?.(step.title);
        const ran = await this.#checkpoints.run(context, await this.#selectionOf(step));
        const result = step.optional && ran.lacks === 'feature' ? leftOut(step) : asRequired(ran);
        this.#results.set(step, result);
        if (isUnmet(result)) this.#stop = { step, result };
        return { ...result, summary: step.title + describeWaived(result) };
      },
    };
  }

  /** A substep follows the tutorial's design. So it stops only a node that also fails the step's API checks. */
  #substepStage(step: TutorialStep, substep: Substep): Stage {
    const name = `substep ${substep.id}`;
    return {
      name,
      run: async (context) => {
        context.onProgress?.(substep.title);
        const ran = await this.#checkpoints.run(
          context,
          selectionOf({ cases: [substep.testCase], needs: ['rpc'] }),
        );
        if (outcomeOf(ran) === 'passed') return { ...ran, summary: substep.title };
        if (isUnmet(ran)) {
          const result = asSubstep(ran);
          this.#results.set(step, result);
          this.#stop = { step, substep: result.hasCrashed === true ? undefined : substep, result };
          // An observer can explain the substep now. The API checks take much longer to fail.
          context.onProgress?.(substep.title);
          if (
            result.blocks === true ||
            isUnmet(await this.#checkpoints.run(context, selectionOf({ api: step.api })))
          )
            return { ...result, summary: substep.title };
        }
        this.#stop = undefined;
        this.#withoutSubsteps.add(step);
        return skippedStage(name, 'feature', {
          reason: isUnmet(ran)
            ? 'your cluster works without this substep'
            : 'its test case cannot judge your node',
          remedy: `The checkpoint of step ${step.id} decides.`,
        });
      },
    };
  }

  async #selectionOf(step: TutorialStep): Promise<Selection> {
    return this.#isVirtual ? simulatedSelection(step) : await stepSelection(step);
  }

  /** Runs the API checks and test cases of earlier steps in one pool. Their plans would take too long. */
  #recheck(earlier: readonly TutorialStep[], current: TutorialStep): Stage {
    return {
      name: 'earlier steps',
      isVirtual: this.#isVirtual,
      run: async (context) => {
        const stop = this.#stop;
        // The reports of the current step's failure must stay.
        const out = stop === undefined ? context.out : `${context.out}/earlier-steps`;
        const selections = await Promise.all(earlier.map((step) => this.#selectionOf(step)));
        const result = await this.#checkpoints.run({ ...context, out }, pooled(selections));
        for (const step of earlier) this.#results.set(step, result);
        const verb = earlier.length === 1 ? 'passes' : 'pass';
        if (!isUnmet(result))
          return {
            ...result,
            summary: `${describeSteps(earlier, this.#steps)} still ${verb}${describeWaived(result)}`,
          };
        // An exception is about the line that threw it, and not about the step whose test got there first.
        if (result.hasCrashed === true) {
          const repeatedBy = [...earlier, current].map(({ id }) => id).join();
          this.#stop = { step: current, result, repeatedBy };
          return { ...result, summary: 'your node stopped with an error' };
        }
        const step = stepListing(earlier, failureOf(result).name);
        if (step !== undefined || stop === undefined) this.#stop = { step: step ?? current, result };
        return step === undefined ? result : { ...result, summary: `step ${step.id} no longer passes` };
      },
    };
  }

  /** Searches seeds, and then runs what needs real sockets and disks. */
  #labEnd(step: TutorialStep, steps: readonly TutorialStep[]): Stage {
    return {
      name: `lab ${step.lab}`,
      run: async (context) => {
        const search =
          step.search && (await this.#checkpoints.run(context, selectionOf({ search: step.search })));
        const hasRealHost = this.#checkpoints.clockFor({ kind: 'api', isEndToEnd: true }) !== undefined;
        const real =
          !hasRealHost || (search !== undefined && isUnmet(search))
            ? undefined
            : await this.#checkpoints.run(context, await labEndSelection(step, steps));
        const results = [search, real].filter((result) => result !== undefined);
        const result = {
          summary: '',
          evidence: undefined,
          ...results.at(-1),
          checks: results.flatMap(({ checks }) => checks),
        };
        const listing = result.hasCrashed === true ? undefined : stepListing(steps, failureOf(result).name);
        const repeatedBy = [...new Set([listing?.id ?? step.id, step.id])].join();
        if (isUnmet(result)) this.#stop = { step: listing ?? step, result, repeatedBy };
        const seeds = `${countOf(step.search?.seeds ?? 0, 'seed')} in virtual time`;
        if (real === undefined) return { ...result, summary: seeds };
        return {
          ...result,
          summary: `${seeds}, and ${outcomeOf(real) === 'skipped' ? 'no' : 'a'} real cluster`,
        };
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

/** Removes the events, which are mostly polls of the status, and all that treats the substep as a recommendation. */
function asSubstep(result: CheckpointResult): CheckpointResult {
  if (result.screen?.verdict !== 'unfinished') return result;
  return { ...result, screen: { ...result.screen, steps: [], notes: [] }, recommendation: undefined };
}

function describeWaived({ waived }: CheckpointResult): string {
  return waived === undefined ? '' : ` (waived: ${waived.join(', ')})`;
}

function leftOut({ id, needs, link }: TutorialStep): CheckpointResult {
  return skippedStage(`step ${id}`, 'feature', {
    reason: 'this step is optional',
    remedy: `To start it, read ${link}. It needs the features ${needs.join(', ')}.`,
  });
}

/** Names some of the steps briefly: "1.1 to 2.3, 2.5". */
export function describeSteps(some: readonly TutorialStep[], all: readonly TutorialStep[]): string {
  const ranges = Map.groupBy(some, (step, at) => all.indexOf(step) - at);
  return [...ranges.values()]
    .map((range) => [...new Set([range[0]?.id, range.at(-1)?.id])].join(' to '))
    .join(', ');
}
