/**
 * Releases up to 0.10.0 recorded the results of tests in the journal, but not the grades, which they computed anew each
 * time. So their grades are read from the gradebook that they wrote, and compared with what the journal does record.
 */
import { parse } from 'csv-parse/sync';
import * as z from 'zod';
import { parseJson } from '../../support/parse-json.ts';
import { sum } from '../../support/sum.ts';
import type { RecordedGrade, RecordedLine, RecordedPart } from '../recorded-grade.ts';

const described = { name: z.string(), says: z.string(), points: z.number().optional() };
const classSchema = z.object({
  rubric: z.object({ parts: z.array(z.object({ ...described, items: z.array(z.object(described)) })) }),
  submissions: z.array(
    z.object({
      id: z.string(),
      digest: z.string(),
      manifest: z.object({ problem: z.string().optional() }),
      selection: z.array(z.string()).default([]),
      students: z.array(z.object({ name: z.string(), id: z.string(), email: z.string() })).optional(),
    }),
  ),
});
type StoredClass = z.infer<typeof classSchema>;

interface Tested {
  readonly submission: string;
  readonly digest: string;
}

const unsignedJobSchema = z.object({ submission: z.string(), digest: z.string(), rubric: z.string() });

/** Returns the jobs in a journal of the first release, which signed no line, and did not record its class. */
export function unsignedJobs(journal: string): Tested[] {
  return journal.split('\n').flatMap((line) => unsignedJobSchema.safeParse(parseJson(line)).data ?? []);
}

export interface UnrecordedGrades {
  /** The text of `grades.csv`. */
  readonly gradebook: string;
  /** The class in the journal, if it has one. */
  readonly storedClass: unknown;
  readonly jobs: readonly Tested[];
  /** The parts of the instructor's rubric, for a journal without a class. */
  readonly parts: readonly RecordedPart[];
}

type Row = Readonly<Partial<Record<string, string>>>;

/** @throws Error if the gradebook is not the one of this journal */
export function gradesInGradebook({
  gradebook,
  storedClass,
  jobs,
  parts,
}: UnrecordedGrades): RecordedGrade[] {
  const rows = parse<Row>(gradebook, { bom: true, columns: true, cast: withoutFormulaEscape });
  const stored = storedClass === undefined ? undefined : classSchema.parse(storedClass);
  const columns = stored === undefined ? parts : stored.rubric.parts.map(partOf);
  const submissions: StoredClass['submissions'] =
    stored?.submissions ??
    rows.map(({ submission: id = '', digest = '' }) => ({ id, digest, manifest: {}, selection: [] }));
  return submissions.map(({ id, digest, manifest, selection, students }) => {
    const own = rows.filter((each) => each.submission === id && each.digest === digest);
    const [row] = own;
    if (row === undefined) throw new Error(`it has no row for ${id}`);
    const isTested = jobs.some((job) => job.submission === id && job.digest === digest);
    const isUnreadable = stored === undefined ? row.score === '0' : manifest.problem !== undefined;
    return {
      id,
      digest,
      name: own.map(({ name }) => name).join(', '),
      students,
      finished: row.finished === 'yes' && (isTested || isUnreadable),
      note: row.note ?? '',
      selection,
      ...scoresIn(row, columns),
    };
  });
}

const withoutFormulaEscape = (cell: string): string => cell.replace(/^'(?=[=+\-@\t\r＝＋－＠])/, '');

function partOf({ name, says, points, items }: StoredClass['rubric']['parts'][number]): RecordedPart {
  const lines = points === undefined ? items : [{ name: 'score', says, points }];
  return { name, says, lines: lines.map((line) => ({ ...line, points: line.points ?? 0 })) };
}

const numberIn = (cell = ''): number | undefined => (cell === '' ? undefined : Number(cell));
const pointsOf = (lines: readonly RecordedLine[]): number => sum(lines.map(({ points }) => points));
const rounded = (points: number): number => Math.round(points * 1_000) / 1_000;

/** The decisions in the journal cause this doubt again, for as long as it applies. */
const outdatedOverrides = / ?The instructor's overrides are for another .*?, and were not applied\./;

function scoresIn(row: Row, columns: readonly RecordedPart[]): Pick<RecordedGrade, 'parts' | 'doubts'> {
  const cellOf = ({ name }: RecordedPart): string | undefined => row[`part ${name}`] ?? row[name];
  const lacking = columns.find((part) => cellOf(part) === undefined);
  if (lacking !== undefined) throw new Error(`it has no column for the part ${lacking.name}`);
  const isProvisional = row['review status'] === 'needed';
  const isComplete = numberIn(row['not graded']) === 0;
  // A provisional part has no number, but counts in the provisional score.
  const empty = columns.filter((part) => cellOf(part) === '');
  const others = sum(columns.map((part) => numberIn(cellOf(part)) ?? 0));
  const provisional = isComplete ? numberIn(row['provisional score']) : undefined;
  const ofEmpty = split(
    provisional === undefined ? undefined : provisional - others,
    empty.map(({ lines }) => pointsOf(lines)),
  );
  const parts = columns.map((part) => {
    const [score, points] = [numberIn(cellOf(part)) ?? ofEmpty?.[empty.indexOf(part)], pointsOf(part.lines)];
    if (score !== undefined && !(score >= 0 && score <= rounded(points)))
      throw new Error(`${row.submission} has ${cellOf(part)} of ${points} points in ${part.name}`);
    // The gradebook does not say which parts have the points that were not graded.
    return withScore(part, isComplete || score === rounded(points) ? score : undefined, row);
  });
  const reason = (row['review reason'] ?? '').replace(outdatedOverrides, '').trim();
  const isReviewed = row['instructor comment']?.startsWith('Reviewed: ') === true;
  const doubted = parts.flatMap(({ name, lines }) =>
    lines
      .map((line) => `${name}/${line.name}`)
      .filter((key) =>
        isProvisional ? empty.some((part) => part.name === name) : isReviewed || overrideIn(row, key),
      ),
  );
  return { parts, doubts: reason === '' ? [] : [{ reason, items: doubted }] };
}

/** Divides a score among the given maxima, if there is only one way to do so. */
function split(score: number | undefined, maxima: readonly number[]): number[] | undefined {
  if (score === undefined) return undefined;
  if (maxima.length === 1 || rounded(score) === 0) return maxima.map(() => rounded(score));
  return rounded(score) === rounded(sum(maxima)) ? [...maxima] : undefined;
}

/** Returns the instructor's points for a line, and the lab's own if it had a result. */
function overrideIn(row: Row, key: string): { given: number; lab: number | undefined } | undefined {
  const sentence = String.raw`(?:^| )${RegExp.escape(key)}: The instructor gave ([\d.]+) of [\d.]+ \(the lab (?:gave ([\d.]+))?`;
  const [, given, lab] = new RegExp(sentence).exec(row['instructor comment'] ?? '') ?? [];
  return given === undefined ? undefined : { given: Number(given), lab: numberIn(lab) };
}

/** The gradebook has only the sum of a part. So items whose own points do not follow from it share one line. */
function withScore(part: RecordedPart, score: number | undefined, row: Row): RecordedPart {
  const overrides = new Map(part.lines.map((line) => [line, overrideIn(row, `${part.name}/${line.name}`)]));
  const rest = part.lines.filter((line) => overrides.get(line) === undefined);
  const given = sum([...overrides.values()].map((override) => override?.given ?? 0));
  const ofRest = score === undefined ? undefined : rounded(score - given);
  const shares = split(
    ofRest,
    rest.map(({ points }) => points),
  );
  const lines = part.lines.map((line) => ({
    ...line,
    earned: rest.includes(line) ? shares?.[rest.indexOf(line)] : overrides.get(line)?.lab,
  }));
  if (shares !== undefined || ofRest === undefined || rest.length === 0) return { ...part, lines };
  const overridden = lines.filter(({ name }) => rest.every((line) => line.name !== name));
  const name = overridden.length === 0 ? 'score' : 'other-items';
  return {
    ...part,
    lines: [...overridden, { name, says: part.says, points: pointsOf(rest), earned: ofRest }],
  };
}
