/** What the student has passed, and what is next. A task is a substep, or else a step. */
import { waivedIn } from '../../../tutorial/waivers.ts';
import type { StepInfo } from '../content.ts';
import type { Outcomes } from '../protocol.ts';

export class TaskProgress {
  readonly #steps: readonly StepInfo[];
  readonly #outcomes: Outcomes;

  constructor(steps: readonly StepInfo[], outcomes: Outcomes) {
    this.#steps = steps;
    this.#outcomes = outcomes;
  }

  get passed(): readonly StepInfo[] {
    return this.#steps.filter(({ id }) => this.#outcomes[id] === 'passed');
  }

  /** The first step that has not passed. */
  get currentStep(): StepInfo | undefined {
    return this.#steps.find(({ id }) => this.#outcomes[id] !== 'passed');
  }

  /** The first substep of that step that has not passed, or else the step. */
  get task(): string | undefined {
    const step = this.currentStep;
    return step?.substeps.find((id) => !this.hasPassed(id)) ?? step?.id;
  }

  get waived(): readonly string[] {
    return waivedIn(Object.keys(this.#outcomes));
  }

  /** Returns the step with this id, or with this substep. */
  stepOf(id: string | undefined): StepInfo | undefined {
    return this.#steps.find((step) => [step.id, ...step.substeps].includes(id ?? ''));
  }

  hasPassed(task: string): boolean {
    return [task, this.stepOf(task)?.id ?? task].some((key) => this.#outcomes[key] === 'passed');
  }
}
