/** Generates the mutants of the lines that each step teaches, in the solution at the end of the step's lab. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Step } from '../../lab/tutorial/steps.ts';
import { writeSolution } from '../../lab/tutorial/testing/solution.ts';
import { identify, readSource, type Mutant } from '../mutation/mutants.ts';
import { typescriptEdits } from '../mutation/typescript-edits.ts';
import { temporaryDirectory } from '../session.ts';
import { wrongValues } from './wrong-values.ts';

export interface StepMutant extends Mutant {
  readonly step: Step;
}

export interface Lab {
  readonly end: Step;
  /** The solution after the step `end`. */
  readonly source: string;
  readonly mutants: readonly StepMutant[];
}

/** An optional step counts as a lab of its own. */
export async function mutatedLabs(steps: readonly Step[]): Promise<Lab[]> {
  const folder = temporaryDirectory('raft-lab-tutorial-mutation');
  const labs: Lab[] = [];
  /** For each line, the step of the current lab that last added or changed it. */
  let teachers: (Step | undefined)[] = [];
  for (const step of steps) {
    teachers = afterPatch(teachers, step);
    if (!step.endsLab) continue;
    const { file } = await writeSolution('typescript', join(folder, step.id), step.id);
    const source = readFileSync(file, 'utf8');
    const edits = typescriptEdits(`${step.id}/raft.ts`, source, wrongValues);
    const mutants = identify(edits, () => source).flatMap((mutant) => {
      const teacher = teachers[mutant.line - 1];
      return teacher === undefined ? [] : { ...mutant, step: teacher };
    });
    labs.push({ end: step, source, mutants });
    teachers = [];
  }
  return labs;
}

function afterPatch(before: readonly (Step | undefined)[], step: Step): (Step | undefined)[] {
  const after: (Step | undefined)[] = [];
  let at = 0;
  for (const line of readSource(`examples/solved/typescript/${step.id}.patch`).split('\n').slice(2, -1)) {
    const [, hunkStart] = /^@@ -(\d+)/.exec(line) ?? [];
    if (hunkStart !== undefined) while (at < Number(hunkStart) - 1) after.push(before[at++]);
    else if (line.startsWith('+')) after.push(step);
    else if (line.startsWith('-')) at += 1;
    else after.push(before[at++]);
  }
  return [...after, ...before.slice(at)];
}
