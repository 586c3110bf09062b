/** Reads the file in which an instructor overrides items and settles reviews (docs/teach/disputes.md). */
import { realpath } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { documentMebibytesMax, LocatedDocument, type Path } from '../../../formats/plan/located-document.ts';
import { FileError, problemsShown } from '../../../support/file-error.ts';
import { usage } from '../../../support/lab-error.ts';
import { readText } from '../../../support/read-text.ts';
import { intendedName, similarNames } from '../../../support/similar-names.ts';
import { scoreKey, wholePart, type Rubric } from '../rubric/rubric.ts';
import { outputFolders } from '../submission/class-entries.ts';
import type { FoundClass } from '../submission/find-submissions.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Decision, Overrides } from './decision.ts';

const advice = 'The overrides file is described in docs/teach/disputes.md.';

const needsComment = 'write a comment that gives the student the reason';
/** `review: false` must not settle a review. */
const noComment = /^(?:|~|null|true|false|yes|no|needed)$/i;
const comment = z
  .string(needsComment)
  .trim()
  .refine((text) => !noComment.test(text), needsComment);
const needsNumber = 'must be a number, such as 2.5';
const decimal = z.string().regex(/^-?\d*\.?\d+$/, needsNumber);
const points = z.union([z.number(), decimal], needsNumber).transform(Number);

/** A field whose last entry was deleted counts as an empty mapping. */
function mappingOf<Value>(value: z.ZodType<Value>): z.ZodType<Record<string, Value>> {
  return z.preprocess((given) => (given === '' ? {} : (given ?? {})), z.record(z.string(), value));
}

const entrySchema = z.strictObject({
  digest: z.string().optional(),
  review: comment.optional(),
  items: mappingOf(z.strictObject({ points, comment })).optional(),
});
type Entry = z.infer<typeof entrySchema>;
const fileSchema = z.strictObject({ submissions: mappingOf(entrySchema) });

export interface OverriddenClass extends Partial<Pick<FoundClass, 'uploads'>> {
  /** Returns the highest points of each of a submission's scores, by `part/item`, if they are known. */
  readonly scoresOf: (id: string) => ReadonlyMap<string, number> | undefined;
  readonly submissions: readonly Pick<SubmissionRecord, 'id' | 'digest' | 'directory'>[];
  readonly out: string;
}

export function scoresOfRubric({ parts }: Rubric): OverriddenClass['scoresOf'] {
  const scores = new Map(parts.map((part) => [scoreKey(part), part.points]));
  return () => scores;
}

type FieldError = readonly [path: Path, message: string];

/** @throws LabError `usage` that lists every invalid line, or if a student could have supplied the file */
export async function readOverrides(file: string, graded: OverriddenClass): Promise<Overrides> {
  const { scoresOf, submissions, uploads = [] } = graded;
  const text = await readText(file, 'the overrides file', documentMebibytesMax);
  await requireSafePlace('The overrides file', file, graded);
  // Ids such as 007 and digests such as 12e4 must not be read as numbers.
  const document = new LocatedDocument(text, 'overrides file', 'failsafe');
  const parsed = document.parse(fileSchema);
  if ('problems' in parsed) throw new FileError(file, parsed.problems, advice);

  const ids = [...submissions, ...uploads.filter(({ isInShare }) => !isInShare)].map(({ id }) => id);
  const decisions = new Map<string, Decision>();
  const byNormalForm = Map.groupBy(ids, (id) => id.normalize());
  // A suggestion compares a name with every known one, so only the errors that are shown get one.
  let suggestions = 0;
  const suggestFew: typeof suggest = (...names) => (suggestions++ < problemsShown ? suggest(...names) : '');
  const problems = Object.entries(parsed.data.submissions).flatMap(([written, entry]) => {
    // Folders from macOS have decomposed accents, which look the same as typed ones.
    const alike = byNormalForm.get(written.normalize()) ?? [];
    const id = alike.includes(written) ? written : alike[0];
    const at = ['submissions', written];
    if (id === undefined) return document.problemAt(at, `no such submission. ${suggestFew(written, ids)}`);
    if (decisions.has(id)) return document.problemAt(at, 'appears twice');
    decisions.set(id, { ...entry, digest: entry.digest ?? '', items: entry.items ?? {} });
    const digest = submissions.find((submission) => submission.id === id)?.digest;
    return [...entryErrors(entry, digest), ...itemErrors(entry, scoresOf(id), suggestFew)].map(
      ([path, message]) => document.problemAt([...at, ...path], message),
    );
  });
  if (problems.length > 0) throw new FileError(file, problems, advice);
  return new Map(submissions.map(({ id }) => [id, decisions.get(id)]));
}

function* entryErrors({ digest = '', review, items = {} }: Entry, current?: string): Generator<FieldError> {
  if (digest !== current && !/^(?:[\da-f]{16}|unread)$/.test(digest))
    yield [
      ['digest'],
      `must name the version that you examined. The current one is ${current ?? 'in grades.csv'}`,
    ];
  if (review === undefined && Object.keys(items).length === 0)
    yield [[], 'decides nothing. Add "review" with a comment, or "items"'];
}

function* itemErrors(
  { items = {} }: Entry,
  maxima: ReadonlyMap<string, number> | undefined,
  suggestName: typeof suggest,
): Generator<FieldError> {
  if (maxima === undefined) return;
  for (const [name, override] of Object.entries(items)) {
    const maximum = maxima.get(name);
    if (maximum === undefined)
      yield [['items', name], `no such item in the rubric. ${suggestName(name, [...maxima.keys()])}`];
    else if (override.points < 0 || override.points > maximum)
      yield [['items', name, 'points'], `must be from 0 to ${maximum}, not ${override.points}`];
  }
}

function suggest(written: string, known: readonly string[]): string {
  const intended =
    known.find((name) => name.endsWith(written) || name === `${written.split('/')[0]}/${wholePart}`) ??
    intendedName(written, known);
  const named = known.map((name) => ({ name }));
  return `Did you mean ${intended ?? similarNames(written, named).join(' or ')}?`;
}

/** @throws LabError `usage` if a student could have supplied the file or folder */
export async function requireSafePlace(
  what: string,
  file: string,
  { submissions, uploads = [], out }: Omit<OverriddenClass, 'scoresOf'>,
): Promise<void> {
  const real = (path: string): Promise<string> => realpath(path).catch(() => resolve(path));
  const place = `${await real(file)}/`;
  const generated = [...outputFolders, 'unpacked'].map((name) => join(out, name));
  const submitted = submissions.flatMap(({ directory }) => directory ?? []);
  for (const folder of [...uploads.map(({ path }) => path), ...submitted, ...generated])
    if (place.startsWith(join(await real(folder), '/')))
      throw usage(
        `${what} ${file} is in ${folder}, whose content comes from students. Keep it elsewhere, such as next to your rubric.`,
      );
}
