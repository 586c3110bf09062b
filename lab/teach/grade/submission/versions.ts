/** Recognizes the numbered versions of a submission. */
import { basename, dirname, join, relative } from 'node:path';
import * as z from 'zod';
import { looseKey, stemOf } from '../../../hosts/project/file-names.ts';
import { readSource } from '../../sources/starters.ts';
import { parseJson } from '../../../support/parse-json.ts';
import type { FolderEntry } from '../../../support/read-folder.ts';

export interface Version {
  /** 0 if the path has none. A number alone may also mean a lab or a part, so it only orders the candidates. */
  readonly number: number;
  /** Whether the platform says that another version counts. */
  readonly isInactive: boolean;
}

export type VersionOf = (path: string) => Version;

const versionName = /(?:^|(?:^|[-_. ])(?:v|version|attempt|submission)[-_ ]?)(\d{1,4})$/i;
/** Submitty keeps this file beside the folders 1, 2 and so on. */
const settingsName = 'user_assignment_settings.json';
const settingsSchema = z.object({ active_version: z.int() });

/** `submission_8` and `group-2` are different students, so a number alone is no version here. */
const versionMarks = [
  /[-_. ]+(?:v|ver|version|attempt|try|rev|revision|resubmission)[-_ ]?\d{1,4}(?=$|[-_. ])/g,
  /[-_. ]+(?:late|final|resubmission|resubmit)(?=$|[-_. ])/g,
  /[-_. ]+20\d\d-\d\d-\d\d(?:[-_t ]\d\d(?:[-_.:]?\d\d){1,2}z?)?(?=$|[-_. ])/g,
];

/** Returns a key that is equal for entries of a class whose names differ only in a version, or begin with the same address. */
export function studentKey(name: string): string {
  const key = looseKey(name);
  return (
    /^[^@]+@[a-z\d-]+(?:\.[a-z\d-]+)+(?=$|[_ ])/.exec(key)?.[0] ??
    versionMarks.reduce((rest, mark) => rest.replaceAll(mark, ''), key)
  );
}

export async function readVersions(directory: string, entries: readonly FolderEntry[]): Promise<VersionOf> {
  const active = await activeFolder(
    directory,
    entries.map(({ path }) => path),
  );
  return (path) => ({
    number: Number(path.split('/').flatMap((name) => versionName.exec(stemOf(name))?.[1] ?? [])[0] ?? 0),
    isInactive: active !== undefined && /^\.\.\/\d+\//.test(relative(active, path)),
  });
}

async function activeFolder(directory: string, paths: readonly string[]): Promise<string | undefined> {
  const [file] = paths
    .filter((path) => basename(path) === settingsName)
    .toSorted((a, b) => a.length - b.length);
  if (file === undefined) return undefined;
  const { data } = settingsSchema.safeParse(parseJson((await readSource(directory, file)) ?? ''));
  if (data === undefined) return undefined;
  const folder = join(dirname(file), String(data.active_version));
  return paths.some((path) => path.startsWith(`${folder}/`)) ? folder : undefined;
}
