/** Finds the students who get a submission's grade, in the metadata and the names of an export. */
import { lstat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parse as parseYaml } from 'yaml';
import * as z from 'zod';
import { intendedName, stemOf } from '../../../hosts/project/file-names.ts';
import { readSource } from '../../sources/starters.ts';
import { messageOf, usage } from '../../../support/lab-error.ts';
import { readText } from '../../../support/read-text.ts';
import type { IgnoredEntry, StudentEntries } from './class-entries.ts';
import { readTable } from './read-table.ts';
import type { Student } from './submission.ts';

/** The students of each folder. */
type Owners = ReadonlyMap<string, readonly Student[]>;

export interface Roster {
  /** The file in the class's folder that names the students, if there is one. */
  readonly file: string | undefined;
  readonly owners: Owners;
  /** The listed students whose folder is missing. */
  readonly absent: readonly Student[];
}

const formats = { 'submission_metadata.yml': gradescopeOwners, 'scores.csv': classroom50Owners };
const mebibytesMax = 500;

/** @throws LabError `usage` if the export's list of students is damaged */
export async function readRoster(
  folder: string | undefined,
  students: readonly StudentEntries[],
): Promise<Roster> {
  const names = students.map(([{ name }]) => stemOf(name));
  for (const [file, ownersIn] of Object.entries(formats)) {
    if (folder === undefined) break;
    const path = join(folder, file);
    if ((await lstat(path).catch(() => undefined))?.isFile() !== true) continue;
    try {
      const owners = ownersIn(await readText(path, 'the file', mebibytesMax), names);
      const absent = [...owners].flatMap(([name, listed]) =>
        names.includes(name) ? [] : listed.map(printable),
      );
      if (names.some((name) => owners.has(name))) return { file, owners, absent };
    } catch (error) {
      const why = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
      throw usage(
        `Cannot read the students in ${path}. Export the class again, or remove that file to grade without their names.\n${why}`,
      );
    }
  }
  return { file: undefined, owners: new Map(), absent: [] };
}

const whyUnused: Readonly<Record<string, string>> = {
  'submission_metadata.yml': 'none of its submissions is in this folder',
  'scores.csv':
    'it needs a header with the columns username and submission_tag, and a row for a repository in this folder',
};

/** Removes the list of students from the ignored entries, and says why a file that looks like one was not used. */
export function explainUnused(ignored: readonly IgnoredEntry[], { file }: Roster): IgnoredEntry[] {
  if (file !== undefined) return ignored.filter(({ name }) => name !== file);
  const bare = (name: string): string => intendedName(name).replace(/\.\w+$/, '');
  return ignored.map(({ name, reason }) => {
    const [expected, why] = Object.entries(whyUnused).find(([each]) => bare(each) === bare(name)) ?? [];
    if (expected === undefined) return { name, reason };
    const fix =
      name === expected
        ? `${why}. Export the class again`
        : `the lab reads only ${expected}. Save it as text with that name`;
    return {
      name,
      reason: `not used as the list of students, because ${fix}, or the gradebook has no names`,
    };
  });
}

export async function studentsOf(entries: StudentEntries, { owners }: Roster): Promise<readonly Student[]> {
  const [{ name, upload }] = entries;
  const named = (await blackboardStudent(entries)) ?? upload?.owner;
  return (owners.get(stemOf(name)) ?? (named === undefined ? [] : [named])).map(printable);
}

function printable({ name, id, email }: Student): Student {
  const clean = (text: string): string => text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ').trim();
  return { name: clean(name), id: clean(id), email: clean(email) };
}

const field = z.string().default('');
const submitter = z.object({ ':name': field, ':sid': field, ':email': field });
const gradescopeSchema = z.record(z.string(), z.object({ ':submitters': z.array(submitter) }));

/** The file also has the output of every autograder run, which would take minutes to parse, and is cut out first. */
function gradescopeOwners(text: string): Owners {
  let isKept = true;
  const lines = text.split(/\r\n?|\n/).filter((line) => {
    if (/^(?:\w| {2}:\w)/.test(line)) isKept = /^(?:\w| {2}:submitters:)/.test(line);
    return isKept;
  });
  // An id such as 007 must not be read as a number. Ruby writes some names in Base64.
  const binary = {
    tag: '!binary',
    resolve: (encoded: string): string => Buffer.from(encoded, 'base64').toString(),
  };
  const data: unknown = parseYaml(lines.join('\n'), {
    schema: 'failsafe',
    customTags: [binary],
    logLevel: 'error',
  });
  return new Map(
    Object.entries(gradescopeSchema.parse(data ?? {})).map(([folder, { ':submitters': submitters }]) => [
      stemOf(folder),
      submitters.map(({ ':name': name, ':sid': id, ':email': email }) => ({ name, id, email })),
    ]),
  );
}

const classroom50Row = z.object({
  username: z.string(),
  first_name: field,
  last_name: field,
  email: field,
  review_url: field,
});

/**
 * `gh teacher download` writes a row for each student and graded push, the latest first. Its link names the repository,
 * also that of a group. Without a graded push, the repository is `CLASSROOM-ASSIGNMENT-USERNAME`.
 */
function classroom50Owners(text: string, folders: readonly string[]): Owners {
  const rows = z.array(classroom50Row).parse(readTable(text, ['username', 'submission_tag']));
  const latest = new Map(rows.toReversed().map((row) => [row.username.toLowerCase(), row]));
  const prefixes = [...latest.keys()].flatMap((user) =>
    folders.filter((folder) => folder.endsWith(`-${user}`)).map((folder) => folder.slice(0, -user.length)),
  );
  // Usernames have hyphens too, so `lee` also ends the folder of `ann-lee`.
  const [commonest] = [...Map.groupBy(prefixes, String)].toSorted(
    ([a, ofA], [b, ofB]) => ofB.length - ofA.length || a.length - b.length,
  );
  const owners = new Map<string, Student[]>();
  for (const [user, row] of latest) {
    const folder = URL.parse(row.review_url)?.pathname.split('/')[2] ?? `${commonest?.[0] ?? ''}${user}`;
    const student = { name: `${row.first_name} ${row.last_name}`, id: row.username, email: row.email };
    owners.set(folder, [student, ...(owners.get(folder) ?? [])]);
  }
  return owners;
}

/** Blackboard adds a receipt to each attempt, which begins with `Name: NAME (USER)` in the course's language. */
async function blackboardStudent(entries: StudentEntries): Promise<Student | undefined> {
  const receipt = entries.find(({ upload }) => upload?.system === 'Blackboard' && upload.file === '');
  if (receipt === undefined) return undefined;
  const text = await readSource(dirname(receipt.path.toString()), receipt.name).catch(() => undefined);
  const [, name = '', id] = /^[^:：\n]{1,30}[:：](.{1,200})\((.{1,100})\)/.exec(text ?? '') ?? [];
  return id !== undefined && receipt.name.includes(`_${id}_`) ? { name, id, email: '' } : undefined;
}
