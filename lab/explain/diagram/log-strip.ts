/** Renders a node's log as a row of entries, coloured by term. */
import { joined, markup, type Markup } from '../../support/escape.ts';
import { termColour } from './colours.ts';
import type { NodeMoment } from './moment.ts';

const entryWidth = 21;
const entryHeight = 24;

/** Renders a header row of `count` log indexes, starting at `fromIndex`. */
export function renderIndexes(fromIndex: number, count: number): Markup {
  const size = Math.min(9, 32 / String(fromIndex + count).length);
  const numbers = Array.from({ length: count }, (_, at) => {
    const x = (at + 0.5) * entryWidth;
    return markup`<text class="soft" style="font-size:${size}px" x="${x}" y="10">${fromIndex + at}</text>`;
  });
  return markup`<svg class="diagram log" viewBox="0 0 ${count * entryWidth + 2} 13" aria-hidden="true">${numbers}</svg>`;
}

/**
 * Renders a node's log as SVG. Committed entries are solid, uncommitted entries are pale, and unflushed
 * entries have a dashed border.
 */
export function renderLog(node: NodeMoment, fromIndex: number, count: number): Markup {
  const { entries, snapshotIndex, commitIndex, flushedIndex } = node;
  const x = (index: number): number => (index - fromIndex) * entryWidth + 1;
  const covered = Math.min(snapshotIndex - fromIndex + 1, count);
  const visibleEntries = entries.filter(({ index }) => index >= fromIndex && index < fromIndex + count);
  const shown = (field: 'lastIndex' | 'commitIndex'): number | string =>
    node.unknown?.includes(field) === true ? 'unknown' : node[field];
  return joined([
    markup`<svg class="diagram log" viewBox="0 0 ${count * entryWidth + 2} ${entryHeight + 2}" role="img" aria-label="log of ${node.id}: last index ${shown('lastIndex')}, commit index ${shown('commitIndex')}">`,
    markup`<rect x="1" y="1" width="${count * entryWidth - 2}" height="${entryHeight - 2}" rx="3" fill="var(--surface)"/>`,
    covered > 0
      ? markup`<rect x="1" y="6" width="${covered * entryWidth - 2}" height="12" rx="6" fill="var(--line)"><title>snapshot up to index ${snapshotIndex}</title></rect>`
      : '',
    ...visibleEntries.map(({ index, term, says }) => {
      const isCommitted = index <= commitIndex;
      const edge = index <= flushedIndex ? '' : markup` stroke-dasharray="2 2"`;
      return joined([
        markup`<g style="--term:${termColour(term)}"><title>${`${index}: ${says} (term ${term})`}</title>`,
        markup`<rect x="${x(index)}" y="1" width="${entryWidth - 2}" height="${entryHeight - 2}" rx="3" fill="var(--term)" fill-opacity="${isCommitted ? 0.95 : 0.18}" stroke="var(--term)"${edge}/>`,
        markup`<text x="${x(index) + entryWidth / 2 - 1}" y="16" style="font-size:${term < 1_000 ? 10.5 : 7}px;fill:var(--${isCommitted ? 'leader-text' : 'text'})">${term}</text></g>`,
      ]);
    }),
    markup`</svg>`,
  ]);
}
