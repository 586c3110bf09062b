/** The latest result of each test file. Each is written at once, so that even a killed run can be resumed. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

export const resultsFolder = '.cache/tests';

export interface FileResult {
  /** `pending` lasts from the start of a run until the file has ended. */
  readonly outcome: 'passed' | 'failed' | 'pending';
  readonly seconds?: number;
  readonly cpuSeconds?: number | undefined;
  readonly secondsByTest?: Readonly<Record<string, number>>;
}

const pathOf = (file: string): string => join(resultsFolder, `${relative('.', file)}.json`);

/** A file that has never run, or whose result is damaged, is pending. */
export function outcomeOf(file: string): FileResult['outcome'] {
  try {
    return (JSON.parse(readFileSync(pathOf(file), 'utf8')) as FileResult).outcome;
  } catch {
    return 'pending';
  }
}

export function storeResult(file: string, result: FileResult): void {
  mkdirSync(dirname(pathOf(file)), { recursive: true });
  writeFileSync(pathOf(file), `${JSON.stringify(result, undefined, 2)}\n`);
}
