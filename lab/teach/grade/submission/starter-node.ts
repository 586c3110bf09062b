/** Turns a starter's own file, such as a `raft.py` that was submitted without its project, into a submission. */
import { hash } from 'node:crypto';
import { cp } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { ownEntries } from '../../sources/candidates.ts';
import { isArchive, isManifest } from '../../../hosts/project/file-names.ts';
import { readPlumbing, starterProject } from '../../sources/plumbing.ts';
import { readSource, readStarter, type Starter } from '../../sources/starters.ts';
import { readFolder, type FolderEntry } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import type { SubmissionFiles } from './selection.ts';
import { stageFiles, stageOnce } from './staging.ts';
import { hasStarterExtension, starterLanguageOf } from './starter-files.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';

export interface StarterFile {
  readonly entry: FolderEntry;
  readonly starter: Starter;
  /** Whether it is the file that a submitted manifest runs. */
  readonly isInProject: boolean;
}

const filesReadMax = 200;

export async function findStarterFiles(
  directory: string,
  entries: readonly FolderEntry[],
): Promise<StarterFile[]> {
  const isLikely = ({ path }: FolderEntry): number => Number(/raft/i.test(basename(path)));
  const sources = ownEntries(entries).filter(
    ({ path, kind }) => kind !== 'link' && hasStarterExtension(path),
  );
  const projects = projectsAmong(entries);
  const found = [];
  for (const entry of sources.toSorted((a, b) => isLikely(b) - isLikely(a)).slice(0, filesReadMax)) {
    const language = starterLanguageOf(entry.path, await readSource(directory, entry.path));
    if (language === undefined) continue;
    const starter = await readStarter(language);
    const isInProject = projects.some((project) => join(project, starter.source) === entry.path);
    found.push({ entry, starter, isInProject });
  }
  return found;
}

function projectsAmong(entries: readonly FolderEntry[]): string[] {
  return entries.filter(({ path }) => isManifest(basename(path))).map(({ path }) => dirname(path));
}

interface StarterChoice {
  readonly directory: string;
  readonly entries: readonly FolderEntry[];
  readonly starterFiles: readonly StarterFile[];
  readonly staging: string;
}

/** The digest covers only the submitted files, so that an upgrade of the plumbing changes no grade. */
export async function starterNode(
  { entry: main, starter }: StarterFile,
  { directory, entries, starterFiles, staging }: StarterChoice,
): Promise<Pick<SubmissionFiles, 'directory' | 'digest' | 'node'>> {
  const versions = starterFiles.map(({ entry }) => entry.path);
  const folder = dirname(main.path);
  const inner = [...projectsAmong(entries), ...versions.map((path) => dirname(path))].filter(
    (other) => other !== folder && !relative(folder, other).startsWith('..'),
  );
  const helpers = ownEntries(entries)
    .filter(({ path, kind }) => kind !== 'link' && !isArchive(path) && !versions.includes(path))
    .filter(({ path }) => !inner.slice(0, filesReadMax).some((other) => path.startsWith(`${other}/`)))
    .map((entry) => ({ directory, entry, as: join(dirname(starter.source), relative(folder, entry.path)) }))
    .filter(({ as }) => !as.startsWith('../') && as !== starter.source);
  const own = await stageFiles([...helpers, { directory, entry: main, as: starter.source }], staging);
  const content = await contentDigest(own, await readFolder(own, submissionLimits));
  const digest = hash('sha256', starter.language + content).slice(0, content.length);
  const project = await starterProject(own, starter);
  const version = hash('sha256', JSON.stringify([project.manifest, ...(await readPlumbing(starter))]));
  const staged = await stageOnce(staging, `starter-${digest}-${version.slice(0, 8)}`, async (scratch) => {
    const copy = join(scratch, 'project');
    await cp(own, copy, { recursive: true });
    await project.writeInto(copy);
    return copy;
  });
  return { directory: staged, digest, node: project.manifest };
}
