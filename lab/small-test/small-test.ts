/** A small test: a mistake of one node, as a file that shows it again in a second (docs/small-tests.md). */
import * as z from 'zod';
import { usage } from '../lab-error.ts';
import { parseJson } from '../parse-json.ts';
import { readText } from '../read-text.ts';
import { replaceFile } from '../replace-file.ts';
import { nodeRecordSchema } from '../stored-run/node-record.ts';
import { raftRuleNames, type RaftRuleName } from '../verdict/rules/raft-rules.ts';
import { stepSchema, type Step } from './steps.ts';

const format = 'raft-lab small test';
const version = 1;

/** Mistakes that no rule of Raft names: a contradiction between answers to clients, and the end of the process. */
const otherMistakes = ['answers', 'runs-on', 'messages'] as const;
export type Mistake = RaftRuleName | (typeof otherMistakes)[number];
const mistakes: readonly string[] = [...otherMistakes, ...raftRuleNames];

/** Undefined for a mistake that no rule of Raft names. */
export const ruleOf = (mistake: Mistake): RaftRuleName | undefined =>
  raftRuleNames.find((rule) => rule === mistake);

const smallTestSchema = z.strictObject({
  format: z.literal(format),
  version: z.literal(version),
  /** The broken rule by its name in the lab. */
  mistake: z.custom<Mistake>((name) => typeof name === 'string' && mistakes.includes(name), 'no known rule'),
  /** The mistake of the node, in words. */
  seen: z.string(),
  voters: z.int().min(3).max(6),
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
export type SmallTest = z.infer<typeof smallTestSchema>;
/** The part of a small test that is played. */
export interface PlayedTest extends Pick<SmallTest, 'voters' | 'snapshotEntries'> {
  readonly steps: readonly Step[];
}

const head = z.looseObject({ format: z.literal(format), version: z.int() });
const mebibytesMax = 1;

/** @throws LabError `usage` that names the cause if this version of the lab cannot play the file */
export async function readSmallTest(path: string): Promise<SmallTest> {
  const value = parseJson(await readText(path, 'the small test', mebibytesMax));
  const header = head.safeParse(value);
  if (!header.success)
    throw usage(
      `${path} is no small test: such a file begins with { "format": "${format}", "version": ${version}.`,
    );
  if (header.data.version > version)
    throw usage(
      `${path} is a small test of version ${header.data.version}, and this lab knows version ${version}. Use a newer lab.`,
    );
  const read = smallTestSchema.safeParse(value);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw usage(
    `${path}: ${issue?.path.map(String).join('.') ?? ''}: ${issue?.message} (docs/small-test-file.md).`,
  );
}

export function smallTest(test: Omit<SmallTest, 'format' | 'version' | 'steps'> & PlayedTest): SmallTest {
  const { mistake, seen, voters, snapshotEntries, steps, node } = test;
  return {
    format,
    version,
    mistake,
    seen,
    voters,
    snapshotEntries,
    steps: [...steps],
    ...(node && { node }),
  };
}

export function writeSmallTest(path: string, test: SmallTest): Promise<void> {
  const text = `${JSON.stringify(test, undefined, 2)}\n`;
  // A step is easier to read, and to change, in one line.
  const steps = test.steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n');
  const compact = text.replace(/"steps": \[\n.*?\n {2}\]/s, () => `"steps": [\n${steps}\n  ]`);
  return replaceFile(path, compact);
}
