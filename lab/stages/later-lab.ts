/** What `verify` does about the labs after Raft. Their only stage is `course-tests`. */
import { join } from 'node:path';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { describeCourseCode, laterLabAt, laterLabsIn } from '../raftgo/later-labs.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { withReruns } from './last-failure.ts';
import type { StageGroups } from './run-stages.ts';
import type { Stage } from './stage.ts';
import { isExact, requestedCourseTests, type StageRequest } from './standard-stages.ts';
import type { Subject } from './verify.ts';

/**
 * Returns undefined if the node is no later lab.
 * @param part such as `4b,4c`. The names of the course's tests end with their part.
 */
export async function laterLabStages(
  spec: NodeSpec,
  out: string,
  request: StageRequest,
  part: string | undefined,
): Promise<{ readonly subject: Subject; readonly groups: StageGroups } | undefined> {
  const { program, cluster } = spec;
  if (program.kind !== 'course' || (await laterLabAt(program.folder)) === undefined) return undefined;
  const name = 'course-tests';
  const course = program.folder;
  if (
    request.stages?.some((other) => other !== name) === true ||
    cluster === 'docker' ||
    (program.image ?? program.hint) !== undefined
  )
    throw usage(
      `${course} is a later lab, so its only stage is ${name}, which runs on this machine. Omit --stage, --cluster, --image and --hint, or name the folder of your raft.go.`,
    );
  const only = request.only ?? part?.toUpperCase().replaceAll(/\s*,\s*/g, '|');
  const run: Stage['run'] = (context, seed) =>
    requestedCourseTests(
      spec,
      context,
      { ...request, only },
      { firstSeed: request.seed ?? seed, mustRun: true },
    );
  const groups = [[{ name, run }]];
  return {
    subject: { node: { spec }, description: await describeCourseCode(course) },
    groups: isExact(request) ? groups : await withReruns({ spec, program, kind: 'process' }, out, groups),
  };
}

/** Returns the lines that say how to test the later labs beside a raft.go. */
export async function laterLabAdvice({ program }: NodeSpec): Promise<string[]> {
  if (program.kind !== 'course') return [];
  const sources = ['..', '.', 'src'].map((path) => laterLabsIn(join(program.folder, path)));
  const labs = (await Promise.all(sources)).flat();
  const commands = labs.map(({ folder }) => `  ${labCommand} verify ${shellWord(folder)}`);
  return labs.length === 0
    ? []
    : ['', 'The later labs were not tested. When you have written one:', ...commands];
}
