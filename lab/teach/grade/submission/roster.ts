/** Finds the students who get a submission's grade, in the metadata and the names of an export. */
import { lstat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parse as parseCsv } from 'csv-parse/sync';
import { parse as parseYaml } from 'yaml';
import * as z from 'zod';
import { stemOf } from '../../../hosts/project/file-names.ts';
import { readSource } from '../../sources/starters.ts';
import { messageOf, usage } from '../../../support/lab-error.ts';
import { readText } from '../../../support/read-text.ts';
import type { StudentEntries } from './class-entries.ts';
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
  const lines = text.split('\n').filter((line) => {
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
  const rows = z.array(classroom50Row).parse(tableWith(['username', 'submission_tag'], text));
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

/** Reads a CSV file in any dialect that a spreadsheet saves. Returns no rows unless it has these columns. */
function tableWith(columns: readonly string[], text: string): unknown[] {
  const table = text.replace(/^sep=.\r?\n/, '');
  const [header = ''] = table.split(/[\r\n]/, 1);
  const delimiter = [',', ';', '\t'].find((each) =>
    columns.every((column) => header.replaceAll('"', '').split(each).includes(column)),
  );
  if (delimiter === undefined) return [];
  return parseCsv(table, {
    delimiter,
    columns: true,
    skip_empty_lines: true,
    skip_records_with_empty_values: true,
    relax_column_count_less: true,
  });
}

/** Blackboard adds a receipt to each attempt, which begins with `Name: NAME (USER)` in the course's language. */
async function blackboardStudent(entries: StudentEntries): Promise<Student | undefined> {
  const receipt = entries.find(({ upload }) => upload?.system === 'Blackboard' && upload.file === '');
  if (receipt === undefined) return undefined;
  const text = await readSource(dirname(receipt.path.toString()), receipt.name).catch(() => undefined);
  const [, name = '', id] = /^[^:：\n]{1,30}[:：](.{1,200})\((.{1,100})\)/.exec(text ?? '') ?? [];
  return id !== undefined && receipt.name.includes(`_${id}_`) ? { name, id, email: '' } : undefined;
}
