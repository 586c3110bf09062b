/** Reads and validates a file of expected failures (docs/reference/expected-failures.md). */
import { existsSync } from 'node:fs';
import {
  describeId,
  stepsCaseName,
  type ExpectedFailure,
  type ExpectedFailures,
} from '../check/expected/expected-failures.ts';
import { harmNames } from '../check/harms/harm.ts';
import { labProperties } from '../check/judged-by.ts';
import { propertyNames } from '../check/verdict.ts';
import { LocatedDocument } from '../formats/plan/located-document.ts';
import { FileError } from '../support/file-error.ts';
import { usage } from '../support/lab-error.ts';
import { readText } from '../support/read-text.ts';
import { similarNames } from '../support/similar-names.ts';
import * as z from 'zod';
import { checkNames } from '../check/invariants/violation.ts';
import type { RaftRuleName } from '../check/rules/rules.ts';

const mebibytesMax = 1;

function nameIn<Name extends string>(what: string, names: readonly Name[]) {
  return z.string().transform((written, context): Name => {
    const name = names.find((known) => known === written.trim());
    if (name !== undefined) return name;
    const similar = similarNames(
      written.toLowerCase(),
      names.map((known) => ({ name: known })),
    );
    context.addIssue(`unknown ${what} "${written}"; similar names: ${similar.join(', ')}`);
    return z.NEVER;
  });
}

const noReason = 'say why this failure is accepted, for example with a link to an issue';

interface ListableTests {
  readonly apiChecks: readonly string[];
  readonly cases: readonly { readonly name: string; readonly rule: RaftRuleName }[];
}

/** Loads a suite only if the file has an entry of its kind. */
async function testsListedIn(document: LocatedDocument): Promise<ListableTests> {
  const parsed = document.parse(z.array(z.unknown()));
  const has = (field: string): boolean =>
    'data' in parsed &&
    parsed.data.some((entry) => typeof entry === 'object' && entry !== null && field in entry);
  return {
    apiChecks: has('api') ? (await import('../conformance/api/index.ts')).apiCheckNames : [],
    cases: has('case') ? (await import('../conformance/index.ts')).knownCases : [],
  };
}

function fileSchema({ apiChecks, cases }: ListableTests): z.ZodType<ExpectedFailure[]> {
  const entrySchema = z
    .strictObject(
      {
        api: nameIn('API check', apiChecks).optional(),
        case: nameIn('test case', [...cases.map(({ name }) => name), stepsCaseName]).optional(),
        property: nameIn(
          'property of the nodes',
          propertyNames.filter((name) => !labProperties.includes(name)),
        ).optional(),
        rule: nameIn('rule', checkNames).optional(),
        harm: nameIn('harm', harmNames).optional(),
        signature: z.string('must be text').trim().min(1, 'must not be empty').optional(),
        reason: z.string(noReason).trim().min(1, noReason),
        flaky: z.boolean('must be true or false').optional(),
      },
      'must have fields, such as "case: one-vote" and "reason: …"',
    )
    .transform((entry, context): ExpectedFailure => {
      const rule = entry.rule ?? cases.find(({ name }) => name === entry.case)?.rule;
      if (entry.case !== undefined && entry.property !== undefined)
        context.addIssue('has both a case and a property; write one entry for each');
      else if (entry.api !== undefined && (entry.case ?? entry.property) !== undefined)
        context.addIssue('has both an API check and another check; write one entry for each');
      else if (entry.signature !== undefined && entry.property === undefined)
        context.addIssue('has a signature, which needs a property');
      else if (
        entry.harm !== undefined &&
        (entry.property !== 'linearizable' || entry.signature !== undefined)
      )
        context.addIssue('has a harm, which needs "property: linearizable" and no signature');
      else if ((rule ?? entry.property ?? entry.api) === undefined)
        context.addIssue(
          entry.case === undefined ? 'needs an api, a case, a property or a rule' : 'needs a rule',
        );
      return { ...entry, rule };
    });

  return z.array(entrySchema, 'must be a list of entries, each of which starts with "- "');
}

export function readFileText(file: string): Promise<string> {
  return readText(file, 'the expected failures', mebibytesMax);
}

/**
 * Returns the entries in the order of the file. A file with nothing but comments has none.
 * @throws FileError listing every invalid line
 */
export async function parseEntries(text: string, file: string): Promise<readonly ExpectedFailure[]> {
  if (text.split(/[\r\n]/).every((line) => /^\s*(#|---\s*$|$)/.test(line))) return [];
  const document = new LocatedDocument(text);
  const parsed = document.parse(fileSchema(await testsListedIn(document)));
  const advice = 'See docs/reference/expected-failures.md for the format.';
  if ('problems' in parsed) throw new FileError(file, parsed.problems, advice);
  const ids = parsed.data.map(describeId);
  const repeated = ids.flatMap((id, at) =>
    ids.indexOf(id) < at ? document.problemAt([at], `${id} is listed twice`) : [],
  );
  if (repeated.length > 0) throw new FileError(file, repeated, advice);
  return parsed.data;
}

/**
 * Returns undefined if no file is given. The lab never looks for such a file itself, so a file in a student's
 * submission has no effect.
 * @param isUpdating whether the file will be written after the run; it then need not exist yet
 * @throws LabError `usage` if the file is missing or invalid
 */
export async function readExpectedFailures(
  file: string | undefined,
  isUpdating = false,
): Promise<ExpectedFailures | undefined> {
  if (file === undefined) return undefined;
  if (existsSync(file))
    return { file, entries: await parseEntries(await readFileText(file), file), isUpdating };
  if (isUpdating) return { file, entries: [], isUpdating };
  throw usage(`${file} does not exist. To write it from a run, add --update-expected-failures.`);
}
