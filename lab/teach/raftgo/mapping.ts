/** Reports the RPC fields of a student's raft.go that cannot be mapped to Figure 2, and reads `--hint` files. */
import * as z from 'zod';
import { documentMebibytesMax, LocatedDocument } from '../../formats/plan/located-document.ts';
import { FileError } from '../../support/file-error.ts';
import { readText } from '../../support/read-text.ts';
import { parseJson } from '../../support/parse-json.ts';
import type { FieldMap } from './overlay.ts';
import { runTrial, type TrialOptions } from './trial-start.ts';

interface Mapping {
  /** The problems that prevent all test cases. */
  readonly fatal: readonly string[];
  /** The problems that prevent only the test cases that need the affected message. */
  readonly partial: readonly string[];
  /** The possible meanings of each field that a field map could describe. */
  readonly choices: ReadonlyMap<string, readonly string[]>;
}

/** The part of `Traits` (bridge/labrpc/traits.go) that lists the problems. Go writes an empty list as null. */
const problems = z
  .array(z.object({ Text: z.string(), Hints: z.record(z.string(), z.array(z.string())).nullable() }))
  .nullable()
  .transform((list) => list ?? []);
const traitsSchema = z.object({ Fatal: problems, Partial: problems });

const fullMapping: Mapping = { fatal: [], partial: [], choices: new Map() };

/**
 * Asks the program built from a student's raft.go which of the student's RPC fields it cannot map.
 *
 * A program that was built for a container on macOS cannot run here, so no problems are found. They then
 * appear in the node's log, and as skipped test cases.
 */
export async function readMapping(program: string, options: TrialOptions = {}): Promise<Mapping> {
  // A program that fails here is left to the test run, which reports that in more detail.
  return mappingIn((await runTrial(program, options).catch(() => undefined))?.traits ?? '');
}

/** @param text the traits as `labrpc.Learn` saved them, or empty if it did not */
export function mappingIn(text: string): Mapping {
  const traits = traitsSchema.safeParse(parseJson(text)).data;
  if (traits === undefined) return fullMapping;
  const choices = new Map<string, readonly string[]>();
  for (const { Hints } of [...traits.Fatal, ...traits.Partial])
    for (const [field, meanings] of Object.entries(Hints ?? {}))
      choices.set(field, [...new Set([...meanings, ...(choices.get(field) ?? [])])]);
  const [fatal = [], partial = []] = [traits.Fatal, traits.Partial].map((list) => [
    ...new Set(list.map(({ Text }) => Text)),
  ]);
  return { fatal, partial, choices };
}

/** Lists the problems, followed by a field map to start from. That file includes the `given` fields. */
export function describeMapping({ fatal, partial, choices }: Mapping, given: FieldMap): string {
  const effect = fatal.length > 0 ? 'The conformance tests cannot run' : 'Some conformance tests are skipped';
  const list = [
    `${effect}, because these parts of your messages could not be mapped to Figure 2 of the paper:`,
    ...[...fatal, ...partial].map((problem) => `  - ${problem}`),
  ];
  if (choices.size === 0) return [...list, '"raft-lab test" works without this mapping.'].join('\n');
  return [
    ...list,
    '',
    'Save these lines as fields.yaml, replace each TODO with one of the listed meanings, and add --hint fields.yaml.',
    '"ignored" leaves a field at its zero value; choose it only if your handlers work without the field.',
    '',
    ...Object.entries(given).map(([field, meaning]) => `${field}: ${meaning}`),
    ...[...choices].map(([field, meanings]) => `${field}: TODO # ${meanings.join(', ')}`),
  ].join('\n');
}

const fieldMapSchema = z.record(
  z.string().regex(/^\w+(?:\.\w+)+$/),
  z.string().regex(/^\w+$/, 'must be one word, without punctuation'),
);

/**
 * Reads the `--hint` file, which maps a student's message fields to those of Figure 2 of the Raft paper.
 * Example: `AppendEntriesArgs.Foo: prevLogTerm`.
 */
export async function readFieldMap(file: string): Promise<FieldMap> {
  const text = await readText(file, 'the field map', documentMebibytesMax);
  const parsed =
    text.trim() === '{}' ? { data: {} } : new LocatedDocument(text, 'field map').parse(fieldMapSchema);
  if ('problems' in parsed)
    throw new FileError(
      file,
      parsed.problems,
      'For --hint, write one line per field, such as "AppendEntriesArgs.Foo: prevLogTerm".',
    );
  return Object.fromEntries(Object.entries<string>(parsed.data).filter(([, meaning]) => meaning !== 'TODO'));
}
