/**
 * Simulates one seed, and reduces the outcome to a small summary that a worker thread can send to the main
 * thread.
 */
import { isFailure } from '../../check/check-result.ts';
import { causeWithoutTraces } from '../../check/diagnosis/cause.ts';
import type { InvariantName } from '../../check/invariants/violation.ts';
import { assertions } from '@raft-lab/node/core/assert.ts';
import { changedNode } from '../reference/changed-node.ts';
import type { SimRunOptions } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import type { WorldEvent } from '../world/world-event.ts';

export type SeedSummary = Awaited<ReturnType<typeof runSeed>>;

/**
 * The options of one run. They are sent to a worker thread, which cannot receive functions, so the mutant and
 * the variants are given by name.
 */
export interface SeedTask extends SimRunOptions {
  readonly mutant: string | undefined;
  readonly variant?: string | undefined;
}

export async function runSeed({ mutant, variant, ...options }: SeedTask) {
  assertions.areOn = options.blackBox !== true;
  const violatedRules = new Set<InvariantName>();
  const outcome = await simulate(
    options,
    changedNode({ mutant, variant }),
    options.keepGoing === true ? (cluster) => cluster.onEvent(recordViolation) : undefined,
  );
  const { seed, verdict, exitCode, finding, counts, virtualSeconds, digest, judgement } = outcome;
  const { cause, properties } = judgement;
  return {
    seed,
    verdict,
    exitCode,
    finding,
    counts,
    virtualSeconds,
    digest,
    failedProperties: properties.filter(isFailure).map(({ name }) => name),
    /** The invariants that were violated. Empty unless `keepGoing` is set. */
    violatedRules: [...violatedRules],
    /**
     * `cause` is the lab's diagnosis of the failure. `hint` is a second diagnosis, made without the nodes'
     * trace lines.
     */
    cause,
    hint: causeWithoutTraces(judgement.facts, properties),
  };

  function recordViolation(event: WorldEvent): void {
    if (event.kind === 'violation') violatedRules.add(event.rule);
  }
}
