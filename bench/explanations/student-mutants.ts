/** Generates the mutants of the lines that each step teaches, in the solution at the end of the step's lab. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TutorialStep } from '../../lab/teach/tutorial/steps.ts';
import { writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { identify, type Mutant } from '../mutation/mutants.ts';
import { typescriptEdits } from '../mutation/typescript-edits.ts';
import { home, temporaryDirectory } from '../support/session.ts';
import { wrongValues } from './wrong-values.ts';

export interface StepMutant extends Mutant {
  readonly step: TutorialStep;
}

export interface Lab {
  readonly end: TutorialStep;
  /** The solution after the step `end`. */
  readonly source: string;
  readonly mutants: readonly StepMutant[];
}

/**
 * An optional step counts as a lab of its own.
 * @param node a folder with another solution than the tutorial's, in files such as `2.6.ts`
 */
export async function mutatedLabs(steps: readonly TutorialStep[], node?: string): Promise<Lab[]> {
  const folder = temporaryDirectory('raft-lab-student-mutants');
  const labs: Lab[] = [];
  /** For each line, the step of the current lab that last added or changed it. */
  let teachers: (TutorialStep | undefined)[] = [];
  let previous = join(home, 'examples/starters/typescript/raft.ts');
  for (const step of steps) {
    const file =
      node === undefined
        ? (await writeSolution('typescript', join(folder, step.id), step.id)).file
        : join(node, `${step.id}.ts`);
    if (!existsSync(file)) continue;
    teachers = afterPatch(teachers, step, hunksBetween(previous, file));
    previous = file;
    if (!step.endsLab) continue;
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

function hunksBetween(before: string, after: string): string[] {
  const { stdout } = spawnSync('git', ['diff', '--no-index', '--no-color', before, after], {
    encoding: 'utf8',
  });
  return stdout
    .slice(stdout.indexOf('\n@@'))
    .split('\n')
    .filter((line) => /^[-+ @]/.test(line));
}

function afterPatch(
  before: readonly (TutorialStep | undefined)[],
  step: TutorialStep,
  hunks: readonly string[],
): (TutorialStep | undefined)[] {
  const after: (TutorialStep | undefined)[] = [];
  let at = 0;
  for (const line of hunks) {
    const [, hunkStart] = /^@@ -(\d+)/.exec(line) ?? [];
    if (hunkStart !== undefined) while (at < Number(hunkStart) - 1) after.push(before[at++]);
    else if (line.startsWith('+')) after.push(step);
    else if (line.startsWith('-')) at += 1;
    else after.push(before[at++]);
  }
  return [...after, ...before.slice(at)];
}
