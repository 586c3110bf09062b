/** The reproducer of a failure that neither a scenario nor the actions on one node describe. It names what has to run. */
import * as z from 'zod';
import { planSchema } from '../../formats/plan/plan.ts';
import { usage } from '../../support/lab-error.ts';
import { nodeRecordSchema } from './node-record.ts';
import { peekJson } from './run-reference.ts';
import { withConfinedWorkload } from '../../formats/plan/workload-file.ts';

const format = 'raft-lab reproducer';
const version = 1;

/** The name of the file in the folder of a run or a stage. */
export const savedTestFile = 'reproducer.json';

const common = {
  format: z.literal(format),
  version: z.literal(version, `must be ${version}; a later version needs a later Raft Lab`),
  node: nodeRecordSchema.optional(),
};
/** `tests` has the flags of `verify` that select the failed test and its seed. */
const ofTests = z.strictObject({ ...common, tests: z.string() });
const ofRun = z.strictObject({ ...common, plan: planSchema.transform(withConfinedWorkload) });

export type SavedTests = Pick<z.infer<typeof ofTests>, 'node' | 'tests'>;
export type SavedRun = Pick<z.infer<typeof ofRun>, 'node' | 'plan'>;

export function savedTestText(test: SavedTests | SavedRun, indent = 2): string {
  return `${JSON.stringify({ format, version, ...test }, undefined, indent)}\n`;
}

/**
 * Returns undefined if the file has another format.
 * @throws LabError `usage` if it is damaged
 */
export async function readSavedTest(file: string): Promise<SavedTests | SavedRun | undefined> {
  const value = await peekJson(file);
  const head = z.object({ format: common.format, plan: z.unknown().optional() }).safeParse(value).data;
  if (head === undefined) return undefined;
  const read = (head.plan === undefined ? ofTests : ofRun).safeParse(value);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw usage(
    `${file} is not a valid reproducer: ${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}. See docs/reference/reproducers.md.`,
  );
}
