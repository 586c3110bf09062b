import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { home, writeResults } from './session.ts';

/** The results of a long measurement so far, with which it can resume after an interruption. */
export interface Checkpoint<Results> {
  /** The results of the interrupted measurement, if this one resumes it. */
  readonly earlier: Results | undefined;
  readonly save: (results: Results) => void;
}

export function openCheckpoint<Results extends object>(name: string, resumes: boolean): Checkpoint<Results> {
  const file = join(home, 'store/bench', `${name}.json`);
  return {
    earlier: resumes && existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : undefined,
    save: (results) => writeResults(file, results),
  };
}
