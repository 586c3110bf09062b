/** What `verify` does about the labs after Raft. Each has the stage `course-tests`, and the key-value lab also `scenarios`. */
import { join } from 'node:path';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { describeCourseCode, laterLabAt, laterLabsIn, isLaterLab } from '../raftgo/later-labs.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import { labCommand } from '../../support/lab-command.ts';
import { usage } from '../../support/lab-error.ts';
import { shellWord } from '../../support/shell-word.ts';
import { withReruns } from '../../stages/last-failure.ts';
import type { StageGroups } from '../../stages/run-stages.ts';
import type { Stage } from '../../stages/stage.ts';
import { isExact } from '../../stages/standard-stages.ts';
import type { StageRequest } from '../../stages/suite.ts';
import type { StageName } from '../../stages/stage-names.ts';
import type { Subject } from '../../stages/verify.ts';
import { type ServiceCourse, serviceAt, topicsOfParts } from '../raftgo/service-folder.ts';
import { serviceTopics } from '../../scenario/topics.ts';
import { asRequired } from '../../stages/result.ts';
import { testsNamed, usualTests, withoutStalls } from '../../sim/stages/select-tests.ts';
import { topicIn } from '../../sim/counterexamples/tests.ts';
import { requestedCourseTests } from './course-tests-stage.ts';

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
  if (program.kind !== 'course' || !(await isLaterLab(program.folder))) return undefined;
  const course = program.folder;
  const service = await serviceAt(course);
  const offered: StageName[] = service === undefined ? [] : ['scenarios'];
  if ((await laterLabAt(course)) !== undefined) offered.push('course-tests');
  // Only the name of a scenario begins with a topic.
  const ofOnly: StageName = topicIn(request.only ?? '') === undefined ? 'course-tests' : 'scenarios';
  const names = request.stages ?? (isExact(request) ? [ofOnly] : offered);
  if (
    names.some((name) => !offered.includes(name)) ||
    cluster === 'docker' ||
    (program.image ?? program.hint) !== undefined
  )
    throw usage(
      `${course} is a later lab, for which only ${offered.join(' and ')} can run, on this machine. Omit --stage, --only, --cluster, --image and --hint, or name the folder of your raft.go.`,
    );
  const only = request.only ?? part?.toUpperCase().replaceAll(/\s*,\s*/g, '|');
  const run: Stage['run'] = (context, seed) =>
    requestedCourseTests(
      { course, env: spec.env },
      context,
      { ...request, only },
      { firstSeed: request.seed ?? seed, mustRun: true, needsRealTime: cluster === 'process' },
    );
  const stages = [
    service === undefined ? [] : serviceStage(spec, service, request, part),
    { name: 'course-tests', run },
  ].flat();
  const groups = stages.filter((stage) => names.some((name) => name === stage.name)).map((stage) => [stage]);
  return {
    subject: { node: { spec }, description: await describeCourseCode(course) },
    groups: isExact(request) ? groups : await withReruns({ spec, program, kind: 'process' }, out, groups),
  };
}

function serviceStage(
  spec: NodeSpec,
  course: ServiceCourse,
  { stages, only, stalls }: StageRequest,
  part: string | undefined,
): Stage {
  const run: Stage['run'] = async (context) => {
    const letters = topicsOfParts[course.service.api];
    const of =
      part?.split(',').flatMap((name) => letters[name.trim().toLowerCase().replace(/^[34]/, '')] ?? []) ??
      serviceTopics;
    const tests =
      only === undefined
        ? usualTests({ of, isThorough: context.isThorough === true })
        : testsNamed(only.split(/\s*,\s*/));
    if (tests.length === 0)
      throw usage(
        `This service has no part ${part}. Its parts are ${Object.keys(letters)
          .map((letter) => `4${letter}`)
          .join(' and ')}.`,
      );
    context.onProgress?.('building the service');
    const { buildServiceTestbed } = await import('./service-testbed.ts');
    const { counterexampleStage } = await import('../../sim/stages/counterexample-stage.ts');
    const result = await counterexampleStage(
      await buildServiceTestbed(spec, course, context.signal),
      context,
      stalls === false ? withoutStalls(tests) : tests,
    );
    return {
      ...((stages ?? only) === undefined ? result : asRequired(result)),
      shows: 'In simulated clusters, every clerk was served, and all results were linearizable.',
    };
  };
  return { name: 'scenarios', isVirtual: true, run };
}

/** Returns the commands that test the later labs beside a raft.go. */
export async function laterLabAdvice({ program }: NodeSpec): Promise<Row[]> {
  if (program.kind !== 'course') return [];
  const sources = ['..', '.', 'src'].map((path) => laterLabsIn(join(program.folder, path)));
  const labs = (await Promise.all(sources)).flat();
  return labs.map(({ folder }) => ['untested lab', `${labCommand} verify ${shellWord(folder)}`]);
}
