/** Builds a node as its manifest says, for `raft-lab verify`. */
import { cp, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { buildLimits, type BuildEnd } from '../cluster/build-watch.ts';
import { reportProgress } from '../course/choose-node.ts';
import { contentDigest } from '../grade/submission/content-digest.ts';
import { makeFoldersWritable } from '../grade/submission/copy-submission.ts';
import { isLeftOut } from '../grade/submission/file-names.ts';
import { limitedCommand } from '../grade/submission/limited-command.ts';
import { submissionLimits } from '../grade/submission/submission.ts';
import { imageOf } from '../grade/work/node-under-test.ts';
import { lastLines } from '../grade/work/prepare.ts';
import { LabError, messageOf, usage } from '../support/lab-error.ts';
import { makeFolder } from '../support/make-folder.ts';
import { readFolder } from '../support/read-folder.ts';
import { logLine } from './log-line.ts';
import { isOwnFolder, standInFor } from './verify-folders.ts';
import type { FoundNode } from './verify-node.ts';

/**
 * Returns the choice of the built node. The user's own folder is built in place, so that later builds are
 * incremental. Any other folder is copied first, and so is one that becomes an image.
 * @throws LabError `usage` if the build fails
 */
export async function buildNode(
  { choice, project }: FoundNode,
  signal: AbortSignal,
): Promise<FoundNode['choice']> {
  const { build, buildImage } = project?.manifest ?? {};
  const dockerfile = choice.cmd === undefined ? project?.manifest.dockerfile : undefined;
  if (project === undefined || (build ?? dockerfile) === undefined) return choice;
  using _ = reportProgress((line) => logLine(line, 'progress'), `Building ${project.manifest.name}`);
  const isInPlace = dockerfile === undefined && (await isOwnFolder(project.directory));
  const directory = isInPlace ? project.directory : await copyOf(project.directory);
  const settings = { directory, limits: buildLimits, signal };
  // The modules for containers are imported lazily, because the engine's client is slow to load.
  if (build !== undefined && choice.cluster === 'process')
    requireBuilt(await limitedCommand(build, directory, buildLimits, signal), build, signal);
  else if (build !== undefined) {
    const { containedBuild } = await import('../cluster/docker/contained-build.ts');
    requireBuilt(await containedBuild({ ...settings, line: build, image: buildImage }), build, signal);
  }
  if (dockerfile === undefined) return { ...choice, directory };
  const tag = imageOf(await contentDigest(directory, await readFolder(directory, submissionLimits)));
  const { buildSubmissionImage } = await import('../cluster/docker/images/submission-image.ts');
  requireBuilt(await buildSubmissionImage({ ...settings, dockerfile, tag }), dockerfile, signal);
  return { ...choice, image: tag };
}

/** The copy is kept until the next build, because the commands that replay a failure start the node there. */
async function copyOf(source: string): Promise<string> {
  const copy = await standInFor(source, 'build');
  try {
    await makeFoldersWritable(copy);
    await rm(copy, { recursive: true, force: true });
    await makeFolder(copy);
    const filter = (path: string): boolean => !isLeftOut(basename(path)) && path !== join(source, 'store');
    await cp(source, copy, { recursive: true, verbatimSymlinks: true, filter });
    await makeFoldersWritable(copy);
  } catch (error) {
    throw usage(`${source} cannot be copied for its build: ${messageOf(error)}`);
  }
  return copy;
}

function requireBuilt({ problem, output }: BuildEnd, what: string, signal: AbortSignal): void {
  if (signal.aborted) throw new LabError('interrupted', 'interrupted during the build');
  if (problem !== undefined)
    throw usage(
      [
        `The build failed: ${problem}.`,
        '',
        `  $ ${what}`,
        ...lastLines(output).map((line) => `  ${line}`),
      ].join('\n'),
    );
}
