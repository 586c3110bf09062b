/** Saves what the node printed during a test case, and shows it with the failure. */
import { join } from 'node:path';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { exceptionUnlessQuoted, type HasOutput } from './case-exception.ts';

/**
 * Returns the file's path from its report. The tutorial's page also calls this, and has no `node:path`.
 * @param name the name of a test case or a reproducer
 */
export function outputLink(name: string): string {
  return `nodes/${name}.log`;
}

export function outputFile(folder: string, name: string): string {
  return join(folder, outputLink(name));
}

/** @returns the path of the file, or undefined if there is no output to save */
export async function saveOutput(
  folder: string,
  name: string,
  { output }: HasOutput,
): Promise<string | undefined> {
  if (output === undefined) return undefined;
  const file = outputFile(folder, name);
  await replaceFile(file, output);
  return file;
}

/** Adds the source line and the node's exception to a screen, and the path of the output if it was saved. */
export function withCaseOutput(screen: FailureScreen, result: HasOutput, path?: string): FailureScreen {
  const { output, location } = result;
  // A location without an excerpt would only repeat the position of the exception.
  const located = location === undefined || location.excerpt.length === 0 ? screen : { ...screen, location };
  if (output === undefined) return located;
  const exception = exceptionUnlessQuoted(result, screen.headline, located.location);
  return { ...located, ...(exception.length > 0 && { exception }), outputPath: path };
}
