/**
 * Writes the lab's files into a copy of a student's folder. Then Go needs to see nothing but this copy: it builds in
 * a container, or as another user.
 */
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { makeFolder } from '../support/make-folder.ts';
import { shellWord } from '../support/shell-word.ts';
import { readCourseFolder } from './course-folder.ts';
import { goCaches } from './go-environment.ts';
import { needsC, ownSettings, staticWithC } from './go-tool.ts';
import { overlayFor } from './overlay.ts';

/** The program that the build makes, relative to the copy. */
export const courseProgram = 'raft-lab-course';

/**
 * Resolves with the command line that builds the program. It needs Go 1.18 or newer.
 * @param copy has no links: nothing outside of it is read or written
 * @param folder of the `raft.go`, relative to the copy
 * @param buildsHere whether this user runs the line on this machine, and not in a container
 * @throws LabError `usage` if there is no Raft for the course; `environment` if Go does not work here
 */
export async function layCourse(copy: string, folder: string, { buildsHere = false } = {}): Promise<string> {
  const course = await readCourseFolder(join(copy, folder), copy);
  const { overlay, program } = await overlayFor(course, {});
  for (const [path, text] of overlay) {
    if (text === null) {
      await rm(path, { force: true });
      continue;
    }
    await makeFolder(dirname(path));
    await writeFile(path, text);
  }
  const settings = {
    ...ownSettings,
    GOTOOLCHAIN: 'local',
    GOPROXY: 'off',
    ...(buildsHere && (await goCaches())),
  };
  const root = relative(copy, course.root);
  const out = join(relative(course.root, copy), courseProgram);
  const build = (CGO_ENABLED: '0' | '1'): string =>
    [
      ...['env', ...Object.entries({ ...settings, CGO_ENABLED }).map((setting) => setting.join('='))],
      ...['go', 'build', '-buildvcs=false', '-trimpath', ...(CGO_ENABLED === '1' ? staticWithC : [])],
      ...['-o', out, program],
    ]
      .map(shellWord)
      .join(' ');
  const withC = `said=$(${build('0')} 2>&1) || case $said in *'${needsC}'*) ${build('1')} ;; *) printf '%s\\n' "$said"; false ;; esac`;
  return `cd ${shellWord(root === '' ? '.' : root)} && ${course.skeleton === 'tinykv' ? `{ ${withC}; }` : build('0')}`;
}
