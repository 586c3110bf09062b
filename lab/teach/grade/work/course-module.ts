/** Builds a student's raft.go into the WebAssembly module that the simulator runs, and loads that module. */
import { lstat, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BuildEnd, BuildLimits } from '../../../hosts/build-watch.ts';
import { buildCourseCode } from './sandboxed-builds.ts';
import { notCompiled } from '../../raftgo/not-simulated.ts';
import { courseProgram, writeBridgeInto, type BridgeOptions } from '../../raftgo/write-bridge.ts';
import { loadGoProgram, type GoProgram } from '../../sim/go/go-program.ts';
import { LabError } from '../../../support/lab-error.ts';
import { copySubmission, removeLinks } from '../submission/copy-submission.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';
import { runBuild } from '../../../hosts/project/run-build.ts';
import type { GradingCluster, TaskFolders } from './task.ts';

/** The module's path in the built copy of a submission. */
const moduleFile = `${courseProgram}.wasm`;
const moduleBytesMax = 256 * 2 ** 20;

export interface CourseBuild extends Omit<TaskFolders, 'outputs'>, Pick<BridgeOptions, 'select'> {
  /** The folder of `raft.go`, relative to the submission. */
  readonly course: string;
  readonly cluster: GradingCluster;
  readonly image: string;
  readonly limits: BuildLimits;
  readonly signal: AbortSignal;
}

/**
 * Adds the module to the built copy of a submission.
 * @returns why the submission cannot be simulated, or undefined if it can
 */
export async function buildModule(build: CourseBuild): Promise<string | undefined> {
  // The submission may contain a file of this name.
  await rm(join(build.copy, moduleFile), { recursive: true, force: true });
  const built = await compileModule(build);
  return typeof built === 'string' ? notCompiled(built).reason : addModule(build.copy, built);
}

/** Returns why the module does not start, or undefined if it does. */
export async function addModule(copy: string, bytes: Uint8Array): Promise<string | undefined> {
  const problem = whyNoStart(bytes);
  if (problem === undefined) await writeFile(join(copy, moduleFile), bytes, { flag: 'wx' });
  return problem;
}

/**
 * Returns the module, or the errors. The build runs where the native build does, with the same limits, but in a second
 * copy, because it changes the student's files in other ways.
 */
export async function compileModule(build: CourseBuild): Promise<Uint8Array | string> {
  const { source, copy, course, cluster, image, limits, signal, select } = build;
  const directory = `${copy}.wasm`;
  try {
    let line = '';
    let end: BuildEnd | undefined;
    await copySubmission(source, directory, async (temporary) => {
      await removeLinks(temporary);
      line = await writeBridgeInto(temporary, course, {
        target: 'wasm',
        select,
      });
      if (cluster === 'process') end = await buildCourseCode(line, temporary, build);
    });
    end ??= await runBuild({ line, directory, cluster, image, limits, signal });
    if (end.problem !== undefined) return end.output || end.problem;
    const bytes = await readModuleFile(join(directory, courseProgram));
    return bytes ?? `the module is larger than ${moduleBytesMax / 2 ** 20} MiB`;
  } finally {
    await makeFoldersWritable(directory);
    await rm(directory, { recursive: true, force: true });
  }
}

/** The simulator offers less than Linux does, so the tests in real time decide whether the code is at fault. */
function whyNoStart(bytes: Uint8Array): string | undefined {
  try {
    const { startsAlone, failedStart } = programOf(bytes);
    // What happens among fake peers must not decide how the code is graded.
    return startsAlone ? undefined : failedStart?.reason;
  } catch (error) {
    if (error instanceof LabError) return error.message;
    throw error;
  }
}

/** Resolves with undefined if the built copy of the submission has no module. */
export async function loadModule(copy: string, file = moduleFile): Promise<GoProgram | undefined> {
  const bytes = await readModuleFile(join(copy, file));
  return bytes && programOf(bytes);
}

/** A worker usually gets the jobs of one submission in a row, and compiling a module takes seconds. */
let latest: { readonly bytes: Uint8Array; readonly program: GoProgram } | undefined;

function programOf(bytes: Uint8Array): GoProgram {
  if (latest === undefined || Buffer.compare(latest.bytes, bytes) !== 0)
    latest = { bytes, program: loadGoProgram(bytes) };
  return latest.program;
}

/** Reads only a regular file of bounded size, because the submission's own code can write to its copy. */
async function readModuleFile(path: string): Promise<Uint8Array | undefined> {
  const file = await lstat(path).catch(() => undefined);
  return file?.isFile() === true && file.size <= moduleBytesMax ? readFile(path) : undefined;
}
