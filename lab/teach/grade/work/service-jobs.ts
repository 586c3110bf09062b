/** Builds and tests a key-value service. Its built copy holds only two modules: one on its own Raft, and one on the lab's. */
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { BridgeLimit } from '../../raftgo/bridge-limit.ts';
import { type CourseBuild, addModule, compileModule, loadModule } from './course-module.ts';
import type { CourseFolder } from '../../raftgo/course-folder.ts';
import { type JobOutcome, beyondBridge, inconclusiveOutcome, noEvidence } from './job-outcome.ts';
import type { Manifest } from '../../../formats/manifest.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import { type ServiceCourse, serviceFolders, serviceOn } from '../../raftgo/service-folder.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { type Task, type TaskFolders, buildLogOf } from './task.ts';
import { buildLimits } from '../../../hosts/build-watch.ts';
import { goImage } from './node-under-test.ts';
import { makeFolder } from '../../../support/make-folder.ts';
import { nodeSpec } from '../../../cluster/node-spec.ts';
import { notCompiled } from '../../raftgo/not-simulated.ts';
import { onLabRaft } from '../../raftgo/lab-raft.ts';
import { replaceCopy } from '../submission/copy-submission.ts';
import { gradeScenarios } from './run-task.ts';
import { serviceSimulator } from '../../sim/simulator/service-simulator.ts';
import { serviceTestbed } from '../../stages/service-testbed.ts';
import { whyGoFailed } from '../../raftgo/go-environment.ts';

const controlFile = 'on-lab-raft.wasm';
/** Replaces that module if it does not build. */
const controlErrorsFile = 'on-lab-raft.log';

const noService = {
  reason: 'no folder kvraft or kvraft1 beside its Raft has StartKVServer and MakeClerk',
  remedy: "Submit the course's folder src.",
};

export async function prepareService(
  task: Extract<Task, { kind: 'prepare' }>,
  { course, buildImage: image = goImage }: Manifest,
  { source, copy, outputs }: TaskFolders,
  signal: AbortSignal,
): Promise<JobOutcome> {
  if (course === undefined || course === '.') return beyondBridge(noService);
  const limits = { ...buildLimits, timeMs: task.buildSeconds * 1_000 };
  const build: CourseBuild = { source, copy, course, cluster: task.cluster, image, limits, signal };
  const select = (raft: CourseFolder): Promise<ServiceCourse> => gradedService(raft, task.service);
  try {
    await replaceCopy(copy, makeFolder);
    const own = await compileModule({ ...build, select });
    await makeFolder(dirname(join(outputs, task.log)));
    await writeFile(join(outputs, task.log), typeof own === 'string' ? own : '');
    // The lab has replaced the course's packages, so an error need not be the student's.
    const reason =
      typeof own === 'string' ? (whyGoFailed(own) ?? notCompiled(own).reason) : await addModule(copy, own);
    if (reason !== undefined)
      return beyondBridge({
        reason,
        remedy: 'If it fails under "go test" too, enter the score with --overrides.',
      });
    const control = await compileModule({ ...build, select: async (raft) => onLabRaft(await select(raft)) });
    await writeFile(join(copy, typeof control === 'string' ? controlErrorsFile : controlFile), control);
    return { verdict: 'pass', ...noEvidence, isSimulated: true };
  } catch (error) {
    if (error instanceof BridgeLimit) return beyondBridge(error);
    throw error;
  }
}

/** @throws BridgeLimit if there is no service with this API. The same name means another part in the other API. */
async function gradedService(raft: CourseFolder, api: ServiceApi | undefined): Promise<ServiceCourse> {
  const found = await serviceOn(raft);
  if (found === undefined) throw new BridgeLimit(raft.folder, noService.reason, noService.remedy);
  if (found.service.api === api) return found;
  throw new BridgeLimit(
    raft.folder,
    'it has the API of another year than the rubric',
    `Grade it with --rubric ${serviceFolders[found.service.api]}.`,
  );
}

export async function testService(
  { submission, simulation, tests }: Extract<Task, { kind: 'counterexamples' }>,
  { copy, outputs }: TaskFolders,
  control: Pick<StageContext, 'signal' | 'onProgress'>,
): Promise<JobOutcome> {
  const program = await loadModule(copy);
  if (program?.service === undefined || simulation === undefined)
    return inconclusiveOutcome('build', 'The built copy has no service. Choose a new --out.');
  const spec = nodeSpec({ course: join(simulation.folder, '..', serviceFolders[program.service.api]) });
  const testbed = serviceTestbed(
    spec,
    serviceSimulator(
      program,
      async () =>
        (await loadModule(copy, controlFile)) ??
        readFile(join(copy, controlErrorsFile), 'utf8').catch(() => ''),
    ),
  );
  return gradeScenarios(
    testbed,
    { ...control, out: join(outputs, dirname(buildLogOf(submission.id))) },
    { kind: 'counterexamples', tests },
  );
}
