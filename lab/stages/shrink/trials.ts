import { forkSeed } from '@raft-lab/workloads';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { messageOf } from '../../support/lab-error.ts';
import { textOf, type Draft } from './draft.ts';
import { planOfFailedScenario } from './failed-scenario-plan.ts';
import { hasFailure } from './failure-kind.ts';

/** The part of shrinking that depends on the host. */
export interface ScenarioRunner {
  /** Whether a seed repeats a run exactly. The scenario then states its seed, and one failure confirms it. */
  readonly isExact: boolean;
  readonly lanes: number;
  readonly runsMax?: number;
  /** Writes no report. Resolves with undefined if the plan cannot run. */
  run(plan: Plan, cancelled: AbortSignal): Promise<Judgement | undefined>;
}

interface DraftRecord {
  readonly text: string;
  runs: number;
  failures: number;
}

/** Runs drafts, and counts how often each has the failure. */
export class Trials {
  /** How many runs have come to their end. */
  runs = 0;
  /** The first error that kept a draft from running. */
  error: string | undefined;
  readonly #plan: Plan;
  readonly #kind: string;
  readonly #runner: ScenarioRunner;
  readonly #records = new Map<string, DraftRecord>();
  #started = 0;

  constructor(plan: Plan, kind: string, runner: ScenarioRunner) {
    this.#plan = plan;
    this.#kind = kind;
    this.#runner = runner;
  }

  readonly fails = async (draft: Draft, cancelled: AbortSignal): Promise<boolean> => {
    const record = this.recordOf(draft);
    const judgement = await this.#run(record.text, cancelled);
    if (judgement === undefined || cancelled.aborted) return false;
    const fails = hasFailure(judgement, this.#kind);
    this.runs += 1;
    record.runs += 1;
    record.failures += Number(fails);
    return fails;
  };

  /** The text is that of the saved file, to the letter. */
  recordOf(draft: Draft): DraftRecord {
    const text = `# Shrunk from a failed run: ${this.#kind}\n${textOf(draft)}`;
    const record = this.#records.get(text) ?? { text, runs: 0, failures: 0 };
    this.#records.set(text, record);
    return record;
  }

  /** Returns the first of the drafts that are most likely to fail again, by Laplace's rule of succession. */
  mostReliable(drafts: readonly Draft[]): Draft | undefined {
    const chance = (draft: Draft): number =>
      (this.recordOf(draft).failures + 1) / (this.recordOf(draft).runs + 2);
    return drafts.toSorted((a, b) => chance(b) - chance(a))[0];
  }

  async #run(text: string, cancelled: AbortSignal): Promise<Judgement | undefined> {
    this.#started += 1;
    const seed = forkSeed(this.#plan.seed, `shrink ${this.#started}`);
    try {
      return await this.#runner.run(planOfFailedScenario(text, this.#plan, seed), cancelled);
    } catch (error) {
      // The run already has its verdict, which no error here may replace.
      if (!cancelled.aborted) this.error ??= messageOf(error).split('\n')[0];
      return undefined;
    }
  }
}
