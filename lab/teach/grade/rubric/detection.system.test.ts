/** The default rubric deducts points for every bug that the test cases find, and for nothing else. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { casesWithoutCrashPoints, allCases } from '../../../conformance/cases/all-cases.ts';
import { impactOf } from '../../../conformance/fixture/severity.ts';
import { failedCases } from '../../../conformance/fixture/suite-result.ts';
import { withVariants } from '../../../sim/reference/changed-node.ts';
import { runCasesInVirtualTime } from '../../../sim/conformance.ts';
import type { ChangedNode } from '../../../sim/reference/world.ts';
import { mutantNamed } from '../../../support/mutants.ts';
import { variants } from '../../../support/variants.ts';
import { gradeWith, lossesOf } from '../testdata/built-in-grade.ts';
import { storedCase } from '../testdata/stored-case.ts';
import { defaultRubric, readRubric } from './read-rubric.ts';
import { buildNode } from '../../../prepare/build-node.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { edited, writePythonSolution } from '../../tutorial/testing/solution.ts';
import { gradedCases } from '../testdata/graded-cases.ts';
import { testbedOf } from '../../../stages/testbed/testbed-of.ts';
import { mutantImplementations } from '../../../sim/reference/mutant-implementations.ts';
import { sampled } from '../../../support/testing/sampled.ts';

const rubric = await readRubric(defaultRubric);

/** Grades the simulated test cases alone: crash points, plans and the contract count as passed. */
async function simulatedGrade(mutant: ChangedNode) {
  const results = await runCasesInVirtualTime({ seed: 1, mutant, cases: casesWithoutCrashPoints });
  const grade = gradeWith(rubric, { cases: results.map((result) => storedCase(result)) });
  return {
    grade,
    hasFailed: failedCases(results).some((result) => impactOf(result, 'general').severity !== 'harmless'),
  };
}

/** This mutant fails test cases of several rules and parts. */
const widespread = 'early-ack';

test.each(sampled([...mutantImplementations.keys()], (name) => name === widespread))(
  'the mutant %s loses points exactly if it fails a test case harmfully',
  async (name) => {
    const { grade, hasFailed } = await simulatedGrade(mutantNamed(name));
    expect(grade.earned < grade.maximum).toBe(hasFailed);
  },
);

test.each(sampled(variants))('the variant $name earns all points', async ({ name }) => {
  expect(lossesOf((await simulatedGrade(withVariants([name]))).grade)).toEqual({});
});

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython) process.stderr.write('SKIPPED: grading nodes with unsafe recovery needs python3.\n');

const unsafeRecoveries = [
  {
    bug: 'replays its journal without truncating',
    from: 'self.log[self.position(record["index"]) :] = record["entries"]',
    to: 'self.log += record["entries"]',
    foundBy: 'replaced-entries-stay-away',
  },
  {
    bug: 'commits its whole log at startup',
    from: 'self.recover()',
    to: 'self.recover(); self.commit(self.last_index())',
    foundBy: 'log-survives-restart',
  },
];

(hasPython ? test : test.skip).each(unsafeRecoveries)(
  'a node that $bug loses points for persistence',
  async ({ from, to, foundBy }) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recovery-'));
    const directory = folder.path;
    const { file, source } = await writePythonSolution(directory, '4.4');
    await writeFile(file, edited(source, from, to));
    const program = { kind: 'command', argv: ['python3', 'node.py'], directory } as const;
    const node = await buildNode({ program, cluster: 'process', env: {} }, { logLine: () => undefined });
    const persistence = allCases.filter(({ part }) => part === 'persistence').map(({ name }) => name);
    await retryTest(3, async () => {
      const context = { out: join(directory, 'store'), signal: new AbortController().signal };
      const cases = await gradedCases(await testbedOf(node), context, {
        cases: persistence.filter((name) => name === foundBy),
      });
      const grade = gradeWith(rubric, { cases });
      retryIf(grade.earned === grade.maximum, 'the bug was missed');
      expect(Object.keys(lossesOf(grade))).toContain('persistence/score');
    });
  },
);
