/** Simulates one seed of the reference node, and reduces the outcome to what a thread can send. */
import { assertions } from '@raft-lab/node/core/assert.ts';
import { isFailure } from '../../lab/check/check-result.ts';
import { changedNode } from '../../lab/sim/reference/changed-node.ts';
import type { SimRunOptions } from '../../lab/sim/sim-plan.ts';
import { simulate } from '../../lab/sim/sim-run.ts';
import { siblingModule } from '../../lab/support/sibling-module.ts';
import { OnThreads } from '../support/on-threads.ts';

export interface SeedTask extends SimRunOptions {
  /** A thread cannot receive functions, so it gets the mutant's name. */
  readonly mutant: string | undefined;
}

export type SeedSummary = Awaited<ReturnType<typeof runSeed>>;

export async function runSeed({ mutant, ...options }: SeedTask) {
  assertions.areOn = options.blackBox !== true;
  const { seed, verdict, finding, counts, judgement } = await simulate(options, changedNode({ mutant }));
  return {
    mutant,
    seed,
    verdict,
    finding,
    counts,
    failedProperties: judgement.properties.filter(isFailure).map(({ name }) => name),
    hasCause: judgement.cause !== undefined,
  };
}

export function seedThreads(): OnThreads<SeedTask, SeedSummary> {
  return new OnThreads(siblingModule(import.meta.url, 'seed-thread'));
}

/** Returns `seeds` copies of the task, with consecutive seeds from its own. */
export function withConsecutiveSeeds(task: SeedTask, seeds: number): SeedTask[] {
  return Array.from({ length: seeds }, (_, at) => ({ ...task, seed: task.seed + at }));
}
