/** Renders each node's role, term, vote, log and registers. */
import { html } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { termColour } from '../../../../explain/diagram/colours.ts';
import { renderIndexes, renderLog } from '../../../../explain/diagram/log-strip.ts';
import { describeRole, unknownTerm, type NodeMoment } from '../../../../explain/diagram/moment.ts';
import type { Translate } from './texts.ts';
import type { Rendered, ViewContext } from './view-context.ts';

const entriesShown = 18;

const lacksLog = ({ unknown, entries, lastIndex, snapshotIndex }: NodeMoment): boolean =>
  unknown !== undefined &&
  (unknown.includes('lastIndex') || (entries.length === 0 && lastIndex > snapshotIndex));

function termAndVote({ term, votedFor }: NodeMoment, translate: Translate): string {
  const vote = votedFor === null ? [] : [`${translate('votedFor')} ${votedFor}`];
  const parts = [`${translate('term')} ${term === unknownTerm ? '?' : term}`, ...vote];
  return parts.join(', ');
}

export function nodeCards(
  nodes: readonly NodeMoment[],
  { chosen, translate, handlers }: ViewContext,
): Rendered {
  const last = Math.max(...nodes.map(({ lastIndex }) => lastIndex));
  const from = Math.max(1, last - entriesShown + 1);
  return html`<ul class="nodes">
    <li class="indexes" aria-hidden="true">
      ${nodes.every(lacksLog) ? '' : unsafeHTML(renderIndexes(from, entriesShown).text)}
    </li>
    ${nodes.map(
      (node) =>
        html`<li>
          <button
            aria-pressed=${node.id === chosen}
            style=${`--term:${termColour(node.term)}`}
            class=${`${node.state} ${node.role}`}
            @click=${() => handlers.choose(node.id)}
          >
            <b>${node.id}</b> <span>${describeRole(node)}</span>
            <span class="soft">${termAndVote(node, translate)}</span>
          </button>
          ${
            lacksLog(node)
              ? html`<span class="soft hint">${translate('unknownLog')}</span>`
              : unsafeHTML(renderLog(node, from, entriesShown).text)
          }
          <span class="registers"
            >${[...node.registers].map(([key, value]) => html`<code>${key} = ${value}</code> `)}</span
          >
        </li>`,
    )}
  </ul>`;
}
