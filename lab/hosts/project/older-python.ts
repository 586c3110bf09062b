/**
 * Recognizes code that works in the tutorial's page, but fails here because this machine has an older Python.
 * `verify` and `grade` both say so.
 */
import { pagePython } from '../../support/page-python.ts';

/** How Python rejects the syntax, annotations and library functions of a later version. */
const laterFeature =
  /\b(?:(?:Syntax|Import|ModuleNotFound|Name)Error|AttributeError(?=: (?:module|type object|'int'))|TypeError(?=: .{0,80}(?:for \||keyword argument|'type' object)))/;

/** Returns the interpreter that a manifest's command starts, such as `python3`, or undefined for another program. */
export function pythonProgram(command: string | readonly string[] | undefined): string | undefined {
  return /^python[\d.]*/.exec(String(command))?.[0];
}

/** Reads a version such as 3.10 from the output of `python3 --version`. */
export function pythonVersionIn(output: string): string | undefined {
  return /^Python (\d+\.\d+)/m.exec(output)?.[1];
}

/**
 * Returns a sentence that names both versions, if an older Python may explain a failure.
 * @param evidence any data that contains the failure's messages
 * @param versionOf is called only if the evidence has such an error
 */
export function olderPythonRemark(evidence: object, versionOf: () => string | undefined): string | undefined {
  const error = laterFeature.exec(JSON.stringify(evidence).replaceAll('\\n', '\n'))?.[0];
  const python = error === undefined ? undefined : versionOf();
  if (python === undefined || python.localeCompare(pagePython, 'en', { numeric: true }) >= 0)
    return undefined;
  return `The code raised ${error} in Python ${python}, but may work in Python ${pagePython}, which the tutorial's page runs.`;
}
