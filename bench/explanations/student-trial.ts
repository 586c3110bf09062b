/** Runs the checkpoints on one mutant of a lab's solution. */
import { functionAt, sourcesOf } from '../../lab/explain/marks/source-lines.ts';
import type { TutorialStep } from '../../lab/teach/tutorial/steps.ts';
import { firstUnmet, type Unmet } from '../../lab/teach/tutorial/testing/first-unmet.ts';
import { threadGuest } from '../../lab/teach/web/runtime/testing/thread-guest.ts';
import { applyEdit } from '../mutation/edit.ts';
import type { Lab, StepMutant } from './student-mutants.ts';

/** Shows the mutated line, with the change in brackets. */
export function describeInLab({ source }: Lab, mutant: StepMutant): string {
  const { id, step, scope, operator, original, replacement, line } = mutant;
  const sign = replacement.endsWith('false') ? 'false' : 'true';
  const marked = `[${original} → ${operator === 'drop-guard' ? sign : replacement}]`;
  const text = applyEdit(source, { ...mutant, replacement: marked }).split('\n')[line - 1] ?? '';
  return `${id} ${step.id} ${scope || 'constructor'}: ${text.trim()}`;
}

/** Runs the step `first`, then the other steps up to the lab's end, and then its search. */
export function checkLab(
  steps: readonly TutorialStep[],
  { end }: Lab,
  source: string,
  first: TutorialStep,
): Promise<Unmet | undefined> {
  const order = new Set([first, ...steps.slice(0, steps.indexOf(end) + 1)]);
  return firstUnmet(threadGuest(source), [...order], end, { findsLines: true });
}

export function methodAt(text: string, line: number): string {
  return functionAt(sourcesOf([{ path: 'raft.ts', text }]), { file: 'raft.ts', line })?.name ?? 'constructor';
}
