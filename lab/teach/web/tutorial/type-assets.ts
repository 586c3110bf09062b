/** What TypeScript's language service reads besides the student's file. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { labRoot } from '../../../support/lab-root.ts';
import { ownFiles } from '../../../support/own-files.ts';

const starter = join(labRoot, 'examples/starters/typescript');
const read = (path: string): string => readFileSync(join(starter, path), 'utf8');

export const { compilerOptions } = JSON.parse(read('tsconfig.json')) as {
  readonly compilerOptions: { readonly target: string };
};

/** Returns the declarations of a standard library, and of those that it refers to. */
function libraries(first: string): [path: string, text: string][] {
  const names = new Set([first]);
  return Array.from(names, (name) => {
    const text = readFileSync(
      createRequire(import.meta.url).resolve(`typescript/lib/lib.${name}.d.ts`),
      'utf8',
    );
    for (const [, other = ''] of text.matchAll(/^\/{3} <reference lib="(.+)"/gm)) names.add(other);
    return [`/lib.${name}.d.ts`, text];
  });
}

/** The useful globals that both Node and a worker have. The declarations of either would offer what the other lacks. */
const globals = `
declare const console: Record<'log' | 'info' | 'debug' | 'warn' | 'error' | 'dir' | 'table' | 'trace' | 'assert', (...values: unknown[]) => void>;
declare function structuredClone<Value>(value: Value): Value;
declare function atob(base64: string): string;
declare function btoa(text: string): string;
declare class TextEncoder { encode(text?: string): Uint8Array }
declare class TextDecoder { constructor(encoding?: string); decode(bytes?: Uint8Array): string }
`;

const plumbing = ownFiles(join(starter, 'plumbing')).map((name) => `/plumbing/${name}`);

/** The text of each file, by its absolute path. */
export const typeFiles: Readonly<Record<string, string>> = Object.fromEntries([
  ...libraries(compilerOptions.target),
  ...['/package.json', ...plumbing].map((path) => [path, read(path)] as const),
  ['/globals.d.ts', globals],
]);
