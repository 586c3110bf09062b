/** The totals of a search of seeds for course code, and the source lines that its runs never reached. */
import * as z from 'zod';

const block = z.object({ file: z.string(), from: z.int(), to: z.int() });

export const searchInfo = z.object({
  firstSeed: z.int(),
  runs: z.int(),
  inconclusive: z.int(),
  /** The number of basic blocks in the student's files. */
  blocks: z.int(),
  /** The blocks that no run reached, in source order. Absent if a run failed, which ends the search early. */
  unreached: z.array(block).readonly().optional(),
});
export type SearchInfo = Readonly<z.infer<typeof searchInfo>>;

/**
 * Lists the unreached lines by file: "2 of 98 blocks: raft.go:93-96, 121". Returns an empty string if the
 * search has no such list.
 */
export function describeUnreached(search: SearchInfo | undefined, rangesMax = Infinity): string {
  if (search?.unreached === undefined) return '';
  const { blocks, unreached } = search;
  if (unreached.length === 0) return `none of ${blocks} blocks`;
  const ranges = merged(unreached);
  const files = [...Map.groupBy(ranges.slice(0, rangesMax), ({ file }) => file)].map(
    ([file, some]) =>
      `${file}:${some.map(({ from, to }) => (from === to ? from : `${from}-${to}`)).join(', ')}`,
  );
  const rest = ranges.length > rangesMax ? [`${ranges.length - rangesMax} more ranges in report.html`] : [];
  return `${unreached.length} of ${blocks} blocks: ${[...files, ...rest].join('; ')}`;
}

/** Joins the blocks that overlap or are on adjacent lines. */
function merged(blocks: readonly z.infer<typeof block>[]): z.infer<typeof block>[] {
  const ranges: z.infer<typeof block>[] = [];
  for (const { file, from, to } of blocks) {
    const last = ranges.at(-1);
    if (last?.file === file && from <= last.to + 1) last.to = Math.max(last.to, to);
    else ranges.push({ file, from, to });
  }
  return ranges;
}
