/** The reasons why valid course code cannot run in the simulator. None of them is the code's fault. */
import { resolve } from 'node:path';
import type { Skip } from '../../support/check-outcome.ts';
import { LabError } from '../../support/lab-error.ts';

export interface NotSimulated extends Skip {
  readonly cause: 'old-go' | 'not-portable' | 'not-instrumented' | 'does-not-start';
  /** What the compiler or the code printed. It may be empty. */
  readonly output: string;
}

/** The error of a command that needs the simulator. */
export class CannotSimulate extends LabError {
  readonly why: NotSimulated;

  constructor(folder: string, why: NotSimulated) {
    const output = why.output === '' ? '' : `\n\n${why.output}\n`;
    super(
      'environment',
      `The Raft in ${resolve(folder)} was not tested: ${why.reason}. ${why.remedy}${output}`,
    );
    this.why = why;
  }
}

/** The first minor version of Go that can export functions from a WebAssembly module. */
export const wasmExportSince = 24;

const inRealTime = '"raft-lab verify" tests it in real time instead.';

/** @param minor Go's minor version, if it is known */
export function oldGo(minor?: number): NotSimulated {
  const installed = minor === undefined ? 'older' : `Go 1.${minor}`;
  return {
    cause: 'old-go',
    reason: `the simulator needs Go 1.${wasmExportSince} or newer, and "go" is ${installed}`,
    remedy: `Install a newer one (https://go.dev/dl): your code need not change. Until then, ${inRealTime}`,
    output: '',
  };
}

/**
 * @param output the errors of a build for WebAssembly, when the native build has succeeded
 * @param culprit a clause that names the import which leads to those errors
 */
export function notPortable(output: string, culprit?: string): NotSimulated {
  return {
    cause: 'not-portable',
    reason:
      culprit === undefined
        ? `the code compiles, but not to WebAssembly, which the simulator needs${firstErrors(output)}`
        : `${culprit}, which does not compile to WebAssembly for the simulator`,
    remedy: `Replace that package or call. Until then, ${inRealTime}`,
    output: output.trim(),
  };
}

/** @param output the errors of a build for WebAssembly that succeeds without the lab's insertions */
export function notInstrumented(output: string): NotSimulated {
  return {
    cause: 'not-instrumented',
    reason: `the code compiles, but not with the statements that the simulator inserts${firstErrors(output)}`,
    remedy: `This is a bug in the lab; please report it. ${inRealTime}`,
    output: output.trim(),
  };
}

/** @param problem one line that says how the start ended */
export function doesNotStart(problem: string, output: string): NotSimulated {
  return {
    cause: 'does-not-start',
    reason: `the code does not start in the simulator (${problem})`,
    remedy: `The simulator has no child processes, none of this machine's files, and only the variables of --env. ${inRealTime}`,
    output: output.trim(),
  };
}

/** Classifies a failed build for WebAssembly of which only Go's output is known. */
export function notCompiled(output: string): NotSimulated {
  return /not supported on wasip1|unsupported GOOS\/GOARCH pair/.test(output) ? oldGo() : notPortable(output);
}

/** Returns the first of Go's errors in parentheses, after a space, or nothing if there is none. */
export function firstErrors(output: string, count = 1): string {
  const errors = output.split('\n').filter((line) => line.trim() !== '' && !/^(?:#|package |\t)/.test(line));
  const first = errors.slice(0, count).map((line) => line.trim());
  return first.length === 0 ? '' : ` (${first.join('; ')})`;
}
