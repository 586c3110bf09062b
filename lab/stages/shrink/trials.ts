import { forkSeed } from '@raft-lab/workloads';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { copyOf } from '../../formats/plan/scenario/copies.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';
import type { TrialOutcome } from '../../search/flaky-shrinker.ts';
import type { Lanes } from '../../search/search-loop.ts';
import { messageOf } from '../../support/lab-error.ts';
import { textOf, type Draft } from './draft.ts';
import { planOfFailedScenario } from './failed-scenario-plan.ts';
import { explainsKind, hasFailure, withKind } from './failure-kind.ts';

/** The part of shrinking that depends on the host. */
export interface ScenarioRunner {
  /** Whether a seed repeats a run exactly. The scenario then states its seed, and one failure confirms it. */
  readonly isExact: boolean;
  /** Whether every cluster has the same number of nodes. */
  readonly isSizeFixed?: boolean;
  readonly lanes: Lanes;
  readonly runsMax?: number;
  /** Whether the runs so far have used up a budget of work. */
  readonly isSpent?: (() => boolean) | undefined;
  /** Writes no report. Resolves with undefined if the plan cannot run. */
  run(plan: Plan, cancelled: AbortSignal): Promise<Judgement | undefined>;
  /** Gets a failed run of the final scenario, if there was one, to explain the failure with. */
  onShrunk?(example: Judgement): Promise<void>;
}

/** Runs drafts, and compares their failures with the original. */
export class Trials {
  /** How many runs have come to their end. */
  runs = 0;
  /** The first error that kept a draft from running. */
  error: string | undefined;
  readonly #plan: Plan;
  readonly #kind: string;
  readonly #runner: ScenarioRunner;
  readonly #examples = new Map<string, Judgement>();
  #started = 0;

  constructor(plan: Plan, kind: string, runner: ScenarioRunner) {
    this.#plan = plan;
    this.#kind = kind;
    this.#runner = runner;
  }

  async run(draft: Draft, cancelled: AbortSignal): Promise<TrialOutcome | undefined> {
    const text = textOf(draft);
    const judgement = await this.#judge(text, cancelled);
    if (judgement === undefined || cancelled.aborted) return undefined;
    this.runs += 1;
    if (!hasFailure(judgement, this.#kind))
      return reportedJudgement(judgement).verdict === 'fail' ? 'other' : 'none';
    if (!this.#examples.has(text) && explainsKind(judgement, this.#kind)) this.#examples.set(text, judgement);
    return 'same';
  }

  /** Returns the first run of the draft whose report would be about this failure. */
  exampleOf(draft: Draft): Judgement | undefined {
    return this.#examples.get(textOf(draft));
  }

  async #judge(text: string, cancelled: AbortSignal): Promise<Judgement | undefined> {
    this.#started += 1;
    const seed = forkSeed(this.#plan.seed, `shrink ${this.#started}`);
    try {
      const plan = planOfFailedScenario(withKind(shrunkHeader, this.#kind, text), this.#plan, seed);
      // As among the copies of a replay, about every other run has another seed.
      return await this.#runner.run(this.#runner.isExact ? plan : copyOf(plan, seed), cancelled);
    } catch (error) {
      // The run already has its verdict, which no error here may replace.
      if (!cancelled.aborted) this.error ??= messageOf(error).split('\n')[0];
      return undefined;
    }
  }
}
