/** Reads and updates the file of expected failures that the flags name. */
import type { Comparison, ExpectedFailures } from '../check/expected/expected-failures.ts';
import { readExpectedFailures } from '../prepare/read-expected-failures.ts';
import { updateExpectedFailures } from '../prepare/update-expected-failures.ts';
import { usage } from '../support/lab-error.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { logLine } from './log-line.ts';
import { expectedFailuresFlag as fileFlag, type ExpectedFailuresOptions } from './run-options.ts';

/** Reads the file that the flags name. Call this before any node starts, so that a bad file costs no time. */
export async function openExpectedFailures({
  expectedFailures: file,
  updateExpectedFailures: isUpdating = false,
}: ExpectedFailuresOptions): Promise<ExpectedFailures | undefined> {
  if (isUpdating && file === undefined)
    throw usage(`--update-expected-failures needs a file to write. Add ${fileFlag} expected-failures.yaml.`);
  if (isUpdating && file !== undefined) await openOutputFile(file, fileFlag);
  return readExpectedFailures(file, isUpdating);
}

/** Writes the file if the user asked for that. */
export async function updateIfRequested(
  list: ExpectedFailures | undefined,
  comparison: Comparison | undefined,
): Promise<void> {
  if (list?.isUpdating !== true || comparison === undefined) return;
  const { added, removed } = await updateExpectedFailures(comparison);
  const next = added > 0 ? ' Replace each TODO in it with a reason.' : '';
  logLine(`Updated ${list.file}: ${added} added, ${removed} removed.${next}`);
}
