import type { TestCase } from '../../conformance/harness/test-case.ts';
import { anchorOf } from '../../support/anchor.ts';
import type { TutorialStep } from './steps.ts';
import { commitSubsteps } from '../../conformance/cases/tutorial-substeps/commit.ts';
import { electionSubsteps } from '../../conformance/cases/tutorial-substeps/election.ts';
import type { SubstepDefinition } from '../../conformance/cases/tutorial-substeps/substep.ts';

export interface Substep extends Pick<TutorialStep, 'title' | 'link'> {
  /** The substep's number, such as `1.1a`. */
  readonly id: string;
  readonly testCase: TestCase;
}

/** The API checks of these steps pass only with the code of the last substep. */
const definitions: Readonly<Partial<Record<string, readonly SubstepDefinition[]>>> = {
  '1.1': electionSubsteps,
  '2.1': commitSubsteps,
};

export function substepsOf(step: TutorialStep): Substep[] {
  return (definitions[step.id] ?? []).map(({ title, run, ...about }, at) => {
    const id = step.id + String.fromCharCode('a'.charCodeAt(0) + at);
    const testCase: TestCase = {
      ...about,
      source: `substep ${id}`,
      withoutWrites: true,
      // Half a Raft violates invariants, so those are left to the step's checkpoint.
      hasOwnFinalChecks: true,
      run(harness) {
        harness.judge.isLearning = true;
        return run(harness);
      },
    };
    return { id, title, link: step.link.replace(/#.*/, `#${anchorOf(`Substep ${id}: ${title}`)}`), testCase };
  });
}
