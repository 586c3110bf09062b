/** Builds the user's own project as its manifest says. Only a Dockerfile gets the limits of a graded submission. */
import { hash } from 'node:crypto';
import { cp, realpath, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { imageFor } from '../../cluster/image-for.ts';
import { argvOf, projectFile, projectName, type Project } from '../../cluster/node-spec.ts';
import type { Manifest } from '../../formats/manifest.ts';
import { imageLimits, type BuildEnd } from '../build-watch.ts';
import type { BuiltNode, Runnable } from '../choose-cluster.ts';
import { isGradedCopy } from '../../os/sandbox/sandbox.ts';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import { makeFolder, makeFoldersWritable } from '../../support/make-folder.ts';
import { FolderError, readFolder } from '../../support/read-folder.ts';
import { reportProgress, type LogLine } from '../../support/report-progress.ts';
import { isLeftOut } from './file-names.ts';
import { submissionLimits } from './submission-limits.ts';
import { isOwnFolder, labOutputIn, standInFor } from './own-folders.ts';
import { buildImage, imageOf, lastLines, runBuild } from './run-build.ts';
import { rememberSecretsIn } from '../../support/secrets.ts';

interface ProjectBuild {
  readonly logLine: LogLine;
  readonly signal: AbortSignal;
  readonly out: string | undefined;
  readonly buildSeconds?: number | undefined;
}

/**
 * The user's own folder is built in place, so that later builds are incremental. Any other is copied first.
 * @throws LabError `usage` if the build fails
 */
export async function buildProject(
  project: Project,
  cluster: BuiltNode['kind'],
  { logLine, signal, out, buildSeconds }: ProjectBuild,
): Promise<Runnable> {
  const { folder, manifest } = project;
  const { command, dockerfile } = manifest;
  const source = resolve(folder);
  rememberSecretsIn(manifest.build ?? '', 'seen');
  // The graded copy of a submission is built already, and its code must stay in its sandbox.
  const build = (await isGradedCopy(source)) ? undefined : manifest.build;
  const directory = build === undefined || (await isOwnFolder(source)) ? source : await copyOf(source, out);
  const tag = imageOf(hash('sha256', source).slice(0, 16));
  const hasOwnImage = cluster === 'docker' && project.image === undefined && manifest.image !== undefined;
  const program = manifestProgram(manifest, { directory, tag, runsCommand: !hasOwnImage });
  if (program.kind === 'image' && cluster === 'process')
    throw usage(
      `The node of ${projectFile(project)} is an image, so it needs containers. Omit --cluster process.`,
    );
  const step = async (what: string, run: () => Promise<BuildEnd>): Promise<void> => {
    using _ = reportProgress(logLine, `Building ${projectName(project)}`);
    requireBuilt(await run(), what, signal);
  };
  const settings = { directory, limits: undefined, signal };
  if (build !== undefined && (command !== undefined || dockerfile !== undefined))
    await step(build, () => runBuild({ ...settings, line: build, cluster, image: manifest.buildImage }));
  if (dockerfile !== undefined && program.kind === 'image') {
    const leftOut = await labOutputIn(directory, out);
    const limits = imageLimits(buildSeconds);
    await warnIfRefused(directory, logLine);
    await step(dockerfile, () => buildImage({ ...settings, limits, dockerfile, tag }, leftOut));
  }
  if (program.kind !== 'command' || cluster === 'process') return program;
  return { ...program, image: project.image ?? imageFor(program.argv[0]) };
}

/** This is no error, because the student may leave out what is too much, such as the output of other builds. */
async function warnIfRefused(folder: string, logLine: LogLine): Promise<void> {
  await readFolder(folder, submissionLimits, isLeftOut).catch((error: unknown) => {
    if (error instanceof FolderError)
      logLine(`As a submission, this folder would earn no points. ${error.message}`);
  });
}

interface BuiltFolder {
  readonly directory: string;
  /** The tag of the image that is built from the manifest's Dockerfile. */
  readonly tag: string;
  /** Whether the manifest's command, if it has one, is preferred to its image. */
  readonly runsCommand: boolean;
}

/** Returns the program of a manifest whose folder has been built. */
export function manifestProgram(
  { command, dockerfile, image, mutant }: Manifest,
  { directory, tag, runsCommand }: BuiltFolder,
): Runnable {
  if (runsCommand && command !== undefined) return { kind: 'command', argv: argvOf(command), directory };
  const own = dockerfile === undefined ? image : tag;
  return own === undefined ? { kind: 'reference', mutant } : { kind: 'image', image: own };
}

/** The copy is kept until the next build, because the stored runs of the node refer to it. */
async function copyOf(folder: string, out: string | undefined): Promise<string> {
  const copy = await standInFor(folder, 'build');
  try {
    await makeFoldersWritable(copy);
    await rm(copy, { recursive: true, force: true });
    await makeFolder(copy);
    const source = await realpath(folder);
    const leftOut = new Set((await labOutputIn(folder, out)).map((path) => join(source, path)));
    await cp(source, copy, { recursive: true, verbatimSymlinks: true, filter: (path) => !leftOut.has(path) });
    await makeFoldersWritable(copy, true);
  } catch (error) {
    throw usage(`${folder} cannot be copied for its build: ${messageOf(error)}`);
  }
  return copy;
}

function requireBuilt({ problem, output }: BuildEnd, what: string, signal: AbortSignal): void {
  if (signal.aborted) throw new LabError('interrupted', 'interrupted during the build');
  if (problem === undefined) return;
  const quoted = [`$ ${what}`, ...lastLines(output)].map((line) => `  ${line}`);
  throw usage([`The build failed: ${problem}.`, '', ...quoted].join('\n'));
}
