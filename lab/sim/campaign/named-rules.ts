/**
 * Which rule the lab names for each mutant, when it fails a run of the default plans as a black box: from the
 * node's own lines, and without them.
 */
import type { Cause } from '../../verdict/cause/cause.ts';
import type { Law } from '../../verdict/law.ts';
import { Workers, type ManyRuns } from './workers.ts';

export interface NamedRule {
  readonly mutant: string;
  /** The first seed in which it failed. */
  readonly seed: number;
  /** Whether it broke a promise of safety, and not of liveness alone. */
  readonly isUnsafe: boolean;
  /** The cause that its run named, by the lines and without them. */
  readonly told: Cause | null;
  readonly hinted: Cause | null;
  /** The laws that it broke in that run, as the simulator saw them. */
  readonly laws: readonly Law[];
}

export interface NamedRulesOptions extends ManyRuns {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly mutants: readonly string[];
  readonly onNamed: (named: NamedRule) => void;
}

/** Of those that fail in any of the seeds. */
export async function nameRules(options: NamedRulesOptions): Promise<readonly NamedRule[]> {
  const { firstSeed, seeds, mutants, onNamed } = options;
  const found = new Map<string, NamedRule>();
  await using workers = new Workers(options);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const left = mutants.filter((mutant) => !found.has(mutant));
    const tasks = left.map((mutant) => ({ seed, mutant, blackBox: true, traced: true, keepGoing: true }));
    await workers.run(tasks, ({ task: { mutant = '' }, verdict, exitCode, cause, hint, laws }) => {
      if (verdict !== 'fail') return;
      const isUnsafe = exitCode === 1;
      const named = { mutant, seed, isUnsafe, told: cause ?? null, hinted: hint ?? null, laws };
      found.set(mutant, named);
      onNamed(named);
    });
  }
  return mutants.flatMap((mutant) => found.get(mutant) ?? []);
}
