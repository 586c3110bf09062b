import { fileURLToPath } from 'node:url';
import { run } from '../support/session.ts';

export interface Cost {
  /** CPU time. */
  readonly seconds: number;
  /** The growth of the peak resident memory. */
  readonly mebibytes: number;
}

/** Checks a stored run in a new process. */
export function costOfCheck(directory: string): Cost {
  const script = fileURLToPath(new URL('./judge-run.ts', import.meta.url));
  return JSON.parse(run(process.execPath, [...process.execArgv, script, directory])) as Cost;
}

export function printRow(name: string, ...figures: string[]): void {
  process.stdout.write(`${name.padEnd(40)}${figures.map((figure) => figure.padStart(10)).join('')}\n`);
}
