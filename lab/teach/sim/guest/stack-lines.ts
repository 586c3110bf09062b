import type { SourceFile } from '../../../formats/source-location.ts';

/**
 * Matches `raft.go:12`, Python's `raft.py", line 12`, and `raft.ts?3:12`, which is a module's URL. A name starts only
 * at the start of a word. Otherwise a long word in a print would take quadratic time.
 */
const position = /(?<![\w.-])([\w.-]+)(?:", line |(?:\?\d+)?:)(\d+)/g;

/** Returns the lines of the node's own files that a stack in any language names, in the order of the text. */
export function linesIn(stack: string, sources: readonly SourceFile[]): { file: string; line: number }[] {
  return [...stack.matchAll(position)].flatMap(([, file = '', line]) =>
    sources.some(({ path }) => path === file || path.endsWith(`/${file}`))
      ? { file, line: Number(line) }
      : [],
  );
}
