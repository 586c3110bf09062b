/** A small test: a mistake of one node, as a file that shows it again in a second (docs/reproducers.md). */
import * as z from 'zod';
import { usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { FileError, LocatedDocument } from '../../formats/plan/located-document.ts';
import { readText } from '../../support/read-text.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { nodeRecordSchema } from '../../results/run-store/node-record.ts';
import { raftRuleNames } from '../../check/invariants/catalogue.ts';
import type { CheckName } from '../harness/outcome.ts';
import { absentPeers } from '../steps/absent-peers.ts';
import { jsonProblem } from './json-problem.ts';
import { stepSchema, type Scenario } from '../steps/steps.ts';

const format = 'raft-lab small test';
const version = 1;
export const votersMin = 3;

/** Mistakes that no rule of Raft names: a contradiction between answers to clients, and the end of the process. */
const otherMistakes = ['answers', 'runs-on', 'messages'] as const;
const mistakes: readonly string[] = [...otherMistakes, ...raftRuleNames];

export const reproducerSchema = z.strictObject({
  format: z.literal(format),
  version: z.literal(version, `is the number ${version}, without quotes`),
  /** The broken rule by its name in the lab. */
  mistake: z.custom<CheckName>(
    (name) => typeof name === 'string' && mistakes.includes(name),
    'no known rule',
  ),
  /** The mistake of the node, in words. */
  seen: z.string(),
  voters: z.int().min(votersMin).max(6),
  snapshotEntries: z.int().min(1),
  steps: z
    .array(stepSchema)
    .refine(
      (steps) => steps.length < 2 || steps.every((step) => step.do !== 'question'),
      '"question" can only be alone',
    )
    .refine(
      (steps) => !steps.some((step, at) => step.do === 'behind' && at > 0),
      '"behind" can only be first',
    ),
  /** The node that showed it. */
  node: nodeRecordSchema.optional(),
});
export type Reproducer = z.infer<typeof reproducerSchema>;

const mebibytesMax = 1;
const advice = 'The format of a small test is described in docs/reproducer-format.md.';

/** @throws LabError `usage` that names the line and the cause if this version of the lab cannot play the file */
export async function readReproducer(path: string): Promise<Reproducer> {
  const text = await readText(path, 'the small test', mebibytesMax);
  const syntaxError = jsonProblem(text);
  if (syntaxError !== undefined) throw new FileError(path, [syntaxError], advice);
  requireFormat(path, parseJson(text));
  const document = new LocatedDocument(text, 'small test');
  const read = document.parse(reproducerSchema);
  if ('problems' in read) throw new FileError(path, read.problems, advice);
  const { voters, steps, node } = read.data;
  // The lab's own files name their node. Shrinking leaves peers in them that are no members any more.
  const problems = absentPeers(voters, steps)
    .filter(({ voidsStep }) => voidsStep || node === undefined)
    .map(({ at, message }) => ({ line: document.lineOf(['steps', at]), message }));
  if (problems.length > 0) throw new FileError(path, problems, advice);
  return read.data;
}

function requireFormat(path: string, value: unknown): void {
  if (!z.object({ format: z.literal(format) }).safeParse(value).success)
    throw usage(
      `${path} is no small test: such a file begins with { "format": "${format}", "version": ${version}.`,
    );
  const newer = z.object({ version: z.int().gt(version) }).safeParse(value).data;
  if (newer !== undefined)
    throw usage(
      `${path} is a small test of version ${newer.version}, and this lab knows version ${version}. Use a newer lab.`,
    );
}

export function smallTest(test: Omit<Reproducer, 'format' | 'version' | 'steps'> & Scenario): Reproducer {
  const { mistake, seen, voters, snapshotEntries, steps, node } = test;
  const idle = absentPeers(voters, steps).flatMap(({ at, voidsStep }) => (voidsStep ? at : []));
  return {
    format,
    version,
    mistake,
    seen,
    voters,
    snapshotEntries,
    steps: steps.filter((_, at) => !idle.includes(at)),
    ...(node && { node }),
  };
}

export function writeReproducer(path: string, test: Reproducer): Promise<void> {
  const text = `${JSON.stringify(test, undefined, 2)}\n`;
  // A step is easier to read, and to change, in one line.
  const steps = test.steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n');
  const compact = text.replace(/"steps": \[\n.*?\n {2}\]/s, () => `"steps": [\n${steps}\n  ]`);
  return replaceFile(path, compact);
}
