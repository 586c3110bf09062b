/**
 * Draws the proof of a failure: one lane for each node, and a bar for each request, fault and observation. A column is
 * a moment at which one of them begins, or a request ends. So the chart shows what overlapped, and not how long it took.
 */
import { joined, markup, type Markup } from '../../support/escape.ts';
import { markSigns, type StoryStep } from '../../explain/story/story.ts';
import { timeOf, type Text } from '../../explain/story/text.ts';
import { bilingual } from './html-page.ts';

const wholeCluster: Text = { en: 'cluster', zh: '集群' };

export function renderProofChart(steps: readonly StoryStep[]): Markup {
  const proof = steps.filter(({ isKey }) => isKey);
  const moments = [...new Set(proof.flatMap(({ atNs, bar }) => [bar.fromNs, atNs]))].toSorted(
    (a, b) => a - b,
  );
  // The first column has the names of the lanes.
  const columnAt = (ns: number): number => moments.findLastIndex((moment) => moment <= ns) + 2;
  const renderBar = ({ bar: { label, fromNs, toNs }, sentence, mark, isFault }: StoryStep): Markup => {
    const sign = mark === undefined ? '' : `${markSigns[mark]} `;
    const kind = mark === undefined ? (isFault === true ? 'fault' : 'seen') : 'marked';
    return bilingual(
      'span',
      { en: sign + label.en, zh: sign + label.zh },
      markup`class="${kind}" style="grid-column:${columnAt(fromNs)}/${columnAt(toNs) + 1}" title="${sentence.en}"`,
    );
  };
  const renderLane = (name: Text, own: readonly StoryStep[]): Markup[] =>
    own.length === 0 ? [] : [markup`<div>${bilingual('b', name)}${own.map(renderBar)}</div>`];
  const nodes = [...new Set(proof.flatMap(({ bar }) => bar.nodes))].toSorted((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  return joined([
    markup`<div class="proof-chart" tabindex="0" style="--moments:${moments.length}">`,
    markup`<div><b></b>${moments.map((ns) => markup`<small>${timeOf(ns)}</small>`)}</div>`,
    ...nodes.flatMap((node) =>
      renderLane(
        { en: node, zh: node },
        proof.filter(({ bar }) => bar.nodes.includes(node)),
      ),
    ),
    ...renderLane(
      wholeCluster,
      proof.filter(({ bar }) => bar.nodes.length === 0),
    ),
    markup`</div>`,
  ]);
}
