/** The control experiment that keeps students from being blamed for a skeleton that does not compile. */
import { relative, resolve } from 'node:path';
import { buildLimits } from '../../../hosts/build-watch.ts';
import { LabError, usage } from '../../../support/lab-error.ts';
import { CompileError } from '../go-build.ts';
import { namesDeclaredIn } from '../go-source.ts';
import { buildTests } from './build-tests.ts';
import { readSkeleton, skeletonSuites } from './skeleton.ts';
import type { TestSuite } from './test-suite.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';

/**
 * Compiles the skeleton's tests with its own Raft and service. Errors in those do not count, because grading replaces them.
 * @throws LabError `usage` for an error in a file that every student's Raft is tested with
 */
export async function checkSkeleton(named: string, api?: ServiceApi, signal?: AbortSignal): Promise<void> {
  const suites = await skeletonSuites(named, api);
  const [{ course }] = suites;
  // An autograder's skeleton has no Raft. It was checked when it was packed.
  if (!course.files.some(({ text }) => namesDeclaredIn(text).includes('Raft'))) return;
  let errors = '';
  for (const suite of suites) errors ||= await compileErrors(suite, signal);
  const { files } = await readSkeleton(named, api);
  const paths = errors.match(/^\S[^:\n]*\.go(?=:\d)/gm) ?? [];
  if (paths.some((path) => relative(course.root, resolve(path)) in files))
    throw usage(
      `The tests of the skeleton ${named} do not compile with its own ${api === undefined ? 'Raft' : 'service'}. Pass a complete copy of the course, whose ${api === undefined ? 'raft.go' : 'code'} declares all that the tests use:\n\n${errors}\n`,
    );
}

/** Grading can reuse the build for virtual time from Go's cache, but only the other has none of the lab's insertions. */
async function compileErrors(suite: TestSuite, signal: AbortSignal | undefined): Promise<string> {
  let output = '';
  for (const clock of suite.isLaterLab ? (['real'] as const) : (['virtual', 'real'] as const)) {
    try {
      const program = await buildTests(suite, clock, { signal, limits: buildLimits });
      await program[Symbol.asyncDispose]();
      return '';
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'interrupted') throw error;
      // This machine may lack Go or a module, while those that grade have them.
      output = error instanceof CompileError ? error.output : '';
    }
  }
  return output;
}
