/** Parses and edits a student's file without its types. No edit changes a line number. */
import { parse, type Program } from 'acorn';

/** The names that an edited script expects in its scope. */
export const scope = { plumbing: '$plumbing', onLoop: '$onLoop', onCall: '$onCall', tracer: '$tracer' };

export interface ParsedScript {
  readonly script: string;
  readonly program: Program;
}

export interface ScriptEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** @throws SyntaxError */
export function parseScript(script: string, { preserveParens = false } = {}): ParsedScript {
  const options = { ecmaVersion: 'latest', sourceType: 'module', locations: true, preserveParens } as const;
  return { script, program: parse(script, options) };
}

export function insertion(at: number, text: string): ScriptEdit {
  return { start: at, end: at, text };
}

/** Insertions at one place appear in the order of the list. */
export function applyEdits(script: string, edits: readonly ScriptEdit[]): string {
  let [result, done] = ['', 0];
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start)) {
    result += script.slice(done, start) + text + script.slice(start, end).replace(/[^\n]/g, '');
    done = end;
  }
  return result + script.slice(done);
}
