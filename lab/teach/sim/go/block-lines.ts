/** Turns the blocks of course code that have begun into their lines. */
import type { ExecutedLine, SourceLine } from '../../../formats/recording/recording.ts';
import type { SourceMap } from '../../../formats/recording/source-map.ts';
import { codeAt, sourcesOf } from '../../../explain/marks/source-lines.ts';

export type Block = SourceMap['blocks'][number];

const known = new WeakMap<Block, readonly ExecutedLine[]>();

const contains = ({ file, line, endLine }: Block, at: SourceLine): boolean =>
  at.file === file && at.line >= line && at.line <= endLine;

/** @param stack the frames of a panic. The rest of their blocks has not run. */
export function linesOf(
  program: SourceMap,
  blocks: readonly Block[],
  stack: readonly SourceLine[] = [],
): ExecutedLine[] {
  return blocks
    .flatMap((block) => {
      const lines = known.get(block) ?? ownLines(program, block);
      known.set(block, lines);
      const last = stack.find((frame) => contains(block, frame));
      return last === undefined ? lines : lines.filter(({ line }) => line <= last.line);
    })
    .toSorted((a, b) => a.line - b.line);
}

/** Leaves out comments, and the bodies of function literals, which have their own blocks. */
function ownLines({ blocks, sources: files }: SourceMap, block: Block): ExecutedLine[] {
  const { file, line, endLine } = block;
  const sources = sourcesOf(files.filter(({ path }) => path === file));
  const inner = blocks.filter((other) => other.line > line && contains(block, other));
  return (sources.get(file) ?? [])
    .slice(line - 1, endLine)
    .map((_, offset) => ({ file, line: line + offset, depth: 0 }))
    .filter((at) => at.line === line || !/^(?:$|[}/]|case |default:)/.test(codeAt(sources, at)))
    .filter((at) => !inner.some((other) => contains(other, at)));
}
