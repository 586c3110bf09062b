/** Repeats a failed run of a student's code to find its source lines. */
import type { SourceStory } from '../../results/story/source-story.ts';
import { LabError } from '../../support/lab-error.ts';
import { explainFailure } from '../raftgo-search/explain-failure.ts';
import { isGuest } from '../guest/guest.ts';
import { nondeterminism } from '../raftgo/guest-errors.ts';
import type { SimulatedProgram } from '../raftgo/course-program.ts';
import { simulateCourse } from '../raftgo/simulate-course.ts';
import type { SimulatedRun, SimulateOptions } from './search-seed.ts';
import type { SearchProgram } from './subject.ts';

export interface SourceOptions {
  /** Whether to search for the faults and the stalls that a failure needs. */
  readonly shrink: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** Finds the source lines of a failure. Stacks are slow to record, so only a failed run is repeated with them. */
export async function sourceOf(
  program: SimulatedProgram,
  { plan, judgement, digest }: SimulatedRun,
  settings: SimulateOptions,
  { shrink, signal, onProgress }: SourceOptions,
): Promise<SourceStory | undefined> {
  if (judgement.verdict !== 'fail') return undefined;
  const { ignoredRules } = settings;
  const run = await simulateCourse(program, { ...settings, recordsStacks: true });
  await requireSameRun(program, run, digest, settings);
  const shrinks = shrink && run.stalls.length > 0;
  if (shrinks)
    onProgress?.(`Seed ${plan.seed} failed. Searching for the stalls that it needs; Ctrl-C skips this.`);
  return explainFailure(program, run, { ignoredRules, shrinks, signal });
}

export async function requireSameRun(
  program: SearchProgram,
  { plan, digest }: SimulatedRun,
  expected: string,
  settings: SimulateOptions,
): Promise<void> {
  if (digest === expected) return;
  if (isGuest(program)) {
    const traced = { ...settings, recordsStacks: true };
    throw await nondeterminism(program, async () => (await simulateCourse(program, traced)).steps);
  }
  throw new LabError(
    'environment',
    `Seed ${plan.seed} failed, but its replay took another course (digest ${digest} instead of ${expected}). This is a bug in the lab; please report it.`,
  );
}
