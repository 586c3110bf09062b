/**
 * Reads and writes reproducer files (docs/reference/reproducers.md). A reproducer is a short scenario that
 * triggers a bug in a single node.
 */
import * as z from 'zod';
import { FileError } from '../../support/file-error.ts';
import { labCommand } from '../../support/lab-command.ts';
import { usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { LocatedDocument } from '../../formats/plan/located-document.ts';
import { readText } from '../../support/read-text.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { nodeRecordSchema } from '../../results/run-store/node-record.ts';
import type { CrashPoint } from '../harness/crash-plan.ts';
import type { CheckName } from '../harness/outcome.ts';
import { defaultHarnessSettings } from '../harness/settings.ts';
import type { TestCase } from '../harness/test-case.ts';
import { absentPeers } from '../steps/absent-peers.ts';
import { jsonProblem } from './json-problem.ts';
import { referencedRun } from '../../results/run-store/run-reference.ts';
import { stepSchema, type ReproducerScript, type ReproducerStep } from '../steps/steps.ts';
import { rejectMisnamedScenario } from '../../formats/plan/scenario/scenario-file.ts';
import { checkNames } from '../../check/invariants/violation.ts';

const format = 'raft-lab small test';
const version = 1;
/** The fewest with which the fake peers are a majority without the node. */
export const votersMin = 3;

export const checkNameSchema = z.custom<CheckName>(
  (name) => checkNames.some((known) => known === name),
  'is not the name of a rule',
);

export const reproducerSchema = z.strictObject({
  format: z.literal(format),
  version: z.literal(version, `must be the number ${version}, without quotes`),
  /** The name of the violated rule. */
  mistake: checkNameSchema,
  /** What the node did wrong. */
  seen: z.string(),
  voters: z.int().min(votersMin).max(6),
  snapshotEntries: z.int().min(1),
  steps: z
    .array(stepSchema)
    .refine(
      (steps) => steps.length < 2 || steps.every((step) => step.do !== 'question'),
      '`question` must be the only step',
    )
    .refine(
      (steps) => !steps.some((step, at) => step.do === 'behind' && at > 0),
      '`behind` must be the first step',
    ),
  /** How to start the node in which the bug was found. */
  node: nodeRecordSchema.optional(),
});
export type Reproducer = z.infer<typeof reproducerSchema>;

const mebibytesMax = 1;
const advice = 'The format of a reproducer is described in docs/reference/reproducers.md.';

/** @throws LabError `usage` with the line and the cause, if the file is invalid or has a newer format */
export async function readReproducer(path: string): Promise<Reproducer> {
  const text = await readText(path, 'the reproducer', mebibytesMax);
  rejectMisnamedScenario(text, path);
  const syntaxError = jsonProblem(text);
  if (syntaxError !== undefined) throw new FileError(path, [syntaxError], advice);
  const run = await referencedRun(path);
  if (run !== undefined)
    throw usage(
      `${path} names the run ${run}, because its failure needs a whole cluster. Replay it alone: ${labCommand} replay ${run}`,
    );
  requireFormat(path, parseJson(text));
  const document = new LocatedDocument(text, 'reproducer');
  const read = document.parse(reproducerSchema);
  if ('problems' in read) throw new FileError(path, read.problems, advice);
  const { voters, steps, node } = read.data;
  // In a handwritten file, reject every step that names a peer outside the cluster. In a generated file (one
  // with a `node` field), shrinking can leave such names behind. There, reject a step only if it does nothing
  // without that peer.
  const problems = absentPeers(voters, steps)
    .filter(({ voidsStep }) => voidsStep || node === undefined)
    .map(({ at, message }) => ({ line: document.lineOf(['steps', at]), message }));
  if (problems.length > 0) throw new FileError(path, problems, advice);
  return read.data;
}

function requireFormat(path: string, value: unknown): void {
  if (!z.object({ format: z.literal(format) }).safeParse(value).success)
    throw usage(
      `${path} is not a reproducer. A reproducer starts with { "format": "${format}", "version": ${version}.`,
    );
  const newer = z.object({ version: z.int().gt(version) }).safeParse(value).data;
  if (newer !== undefined)
    throw usage(
      `${path} has format version ${newer.version}, but this Raft Lab reads only version ${version}. Upgrade Raft Lab.`,
    );
}

export function createReproducer(
  fields: Omit<Reproducer, 'format' | 'version' | 'steps'> & ReproducerScript,
): Reproducer {
  const { mistake, seen, voters, snapshotEntries, node } = fields;
  const steps = withoutVoidSteps(fields);
  return { format, version, mistake, seen, voters, snapshotEntries, steps, ...(node && { node }) };
}

/**
 * Returns the scenario's steps, omitting any step that does nothing because its peer is not in the cluster.
 */
export function withoutVoidSteps({ voters, steps }: ReproducerScript): ReproducerStep[] {
  const voided = absentPeers(voters, steps).flatMap(({ at, voidsStep }) => (voidsStep ? at : []));
  return steps.filter((_, at) => !voided.includes(at));
}

/** Wraps a handwritten test case in a scenario. The scenario has a single step, which runs the test case. */
export function scenarioOfCase({ name, cluster }: TestCase, crashPoint?: CrashPoint): ReproducerScript {
  const { snapshotEntries, voters } = { ...defaultHarnessSettings, ...cluster };
  // The file format needs at least `votersMin` voters. Rounding up is harmless, because a handwritten test
  // case sets up its own cluster.
  return {
    voters: Math.max(votersMin, voters),
    snapshotEntries,
    steps: [{ do: 'question', name, ...(crashPoint && { crashPoint }) }],
  };
}

export function writeReproducer(path: string, reproducer: Reproducer): Promise<void> {
  const text = `${JSON.stringify(reproducer, undefined, 2)}\n`;
  // One line per step is easier to read and to edit.
  const steps = reproducer.steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n');
  const compact = text.replace(/"steps": \[\n.*?\n {2}\]/s, () => `"steps": [\n${steps}\n  ]`);
  return replaceFile(path, compact);
}
