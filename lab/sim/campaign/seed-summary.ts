/** The summary of one run that a campaign keeps. */
import { hintFrom } from '../../check/diagnosis/cause.ts';
import type { InvariantName } from '../../check/invariants/violation.ts';
import { assertions } from '@raft-lab/node/core/assert.ts';
import { mutantNamed } from '../../support/mutants.ts';
import type { SimRunOptions } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import type { WorldEvent } from '../world/world-event.ts';

export type SeedSummary = Awaited<ReturnType<typeof runSeed>>;

/** One run that is to be made; it crosses threads, so a mutant is given by its name. */
export interface SeedTask extends SimRunOptions {
  readonly mutant: string | undefined;
}

export async function runSeed({ mutant, ...options }: SeedTask) {
  assertions.areOn = options.blackBox !== true;
  const brokenNs: number[] = [];
  const laws = new Set<InvariantName>();
  const outcome = await simulate(
    options,
    mutant === undefined ? undefined : mutantNamed(mutant),
    options.keepGoing === true ? (cluster) => cluster.onEvent(noteBroken) : undefined,
  );
  const { seed, verdict, exitCode, finding, counts, virtualSeconds, digest, history, judgement } = outcome;
  const faultsNs = history.find((event) => event.f === 'phase' && event.value === 'faults')?.time ?? 0;
  const { cause, properties } = judgement;
  return {
    ...{ seed, verdict, exitCode, finding, counts, virtualSeconds, digest },
    /** When laws were broken, in milliseconds since the faults began; only if nodes go on. */
    brokenAtMs: brokenNs.map((atNs) => (atNs - faultsNs) / 1e6).filter((atMs) => atMs > 0),
    /** The laws that were broken then. */
    laws: [...laws],
    /** Why it failed, as far as that can be said; and as far as it could be without the nodes' lines. */
    cause,
    hint: hintFrom(properties),
  };

  function noteBroken(event: WorldEvent, atNs: number): void {
    if (event.kind !== 'law-broken') return;
    brokenNs.push(atNs);
    laws.add(event.law);
  }
}
