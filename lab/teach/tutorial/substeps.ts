import type { TestCase } from '../../conformance/harness/test-case.ts';
import { anchorOf } from '../../support/anchor.ts';
import type { TutorialStep } from './steps.ts';
import { commitParts } from '../../conformance/cases/tutorial-substeps/commit.ts';
import { electionParts } from '../../conformance/cases/tutorial-substeps/election.ts';
import type { PartDefinition } from '../../conformance/cases/tutorial-substeps/substep.ts';

export interface Part extends Pick<TutorialStep, 'title' | 'link'> {
  /** Such as `1.1a`. */
  readonly id: string;
  readonly testCase: TestCase;
}

/** The API checks of these steps pass only with the code of the last part. */
const definitions: Readonly<Partial<Record<string, readonly PartDefinition[]>>> = {
  '1.1': electionParts,
  '2.1': commitParts,
};

export function partsOf(step: TutorialStep): Part[] {
  return (definitions[step.id] ?? []).map(({ title, run, ...about }, at) => {
    const id = step.id + String.fromCharCode('a'.charCodeAt(0) + at);
    const testCase: TestCase = {
      ...about,
      source: `part ${id}`,
      proves: null,
      withoutWrites: true,
      // Half a Raft violates invariants, so those are left to the step's checkpoint.
      hasOwnFinalChecks: true,
      run(harness) {
        harness.judge.isLearning = true;
        return run(harness);
      },
    };
    return { id, title, link: step.link.replace(/#.*/, `#${anchorOf(`Part ${id}: ${title}`)}`), testCase };
  });
}
