import { forkSeed } from '@raft-lab/workloads';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { copyOf } from '../../formats/plan/scenario/copies.ts';
import type { Lanes } from '../../search/search-loop.ts';
import { messageOf } from '../../support/lab-error.ts';
import { textOf, type Draft } from './draft.ts';
import { planOfFailedScenario } from './failed-scenario-plan.ts';
import { explainsKind, hasFailure } from './failure-kind.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';

/** The part of shrinking that depends on the host. */
export interface ScenarioRunner {
  /** Whether a seed repeats a run exactly. The scenario then states its seed, and one failure confirms it. */
  readonly isExact: boolean;
  readonly lanes: Lanes;
  readonly runsMax?: number;
  /** Whether the runs so far have used up a budget of work. */
  readonly isSpent?: (() => boolean) | undefined;
  /** Writes no report. Resolves with undefined if the plan cannot run. */
  run(plan: Plan, cancelled: AbortSignal): Promise<Judgement | undefined>;
  /** Gets a failed run of the final scenario, if there was one, to explain the failure with. */
  onShrunk?(example: Judgement): Promise<void>;
}

export interface DraftRecord {
  readonly text: string;
  /** Includes the runs that were cancelled. */
  started: number;
  runs: number;
  failures: number;
  /** The first run whose report would be about this failure. */
  example?: Judgement;
}

export function savedText(draft: Draft, kind: string, header = shrunkHeader): string {
  return `${header}: ${kind}\n${textOf(draft)}`;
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
    const judgement = await this.#run(record, cancelled);
    if (judgement === undefined || cancelled.aborted) return false;
    const fails = hasFailure(judgement, this.#kind);
    this.runs += 1;
    record.runs += 1;
    record.failures += Number(fails);
    if (fails && explainsKind(judgement, this.#kind)) record.example ??= judgement;
    return fails;
  };

  recordOf(draft: Draft): DraftRecord {
    const text = savedText(draft, this.#kind);
    const record = this.#records.get(text) ?? { text, started: 0, runs: 0, failures: 0 };
    this.#records.set(text, record);
    return record;
  }

  async #run(record: DraftRecord, cancelled: AbortSignal): Promise<Judgement | undefined> {
    this.#started += 1;
    record.started += 1;
    const seed = forkSeed(this.#plan.seed, `shrink ${this.#started}`);
    try {
      const plan = planOfFailedScenario(record.text, this.#plan, seed);
      return await this.#runner.run(
        this.#runner.isExact ? plan : copyOf(plan, record.started - 1),
        cancelled,
      );
    } catch (error) {
      // The run already has its verdict, which no error here may replace.
      if (!cancelled.aborted) this.error ??= messageOf(error).split('\n')[0];
      return undefined;
    }
  }
}
