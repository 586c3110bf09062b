/**
 * The web page of a run in progress. This file renders the static layout, and `live-parts.ts` renders the
 * content that changes.
 */
import type { NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { escaped } from '../../support/escape.ts';
import { joinedScript } from '../report/page-script.ts';
import { cardOf, panelOf } from './live-parts.ts';
import { servedPage } from './page-shell.ts';

const script = joinedScript(new URL('./page/main.mjs', import.meta.url));

/** @param node a description of the node under test */
export function livePage(id: string, node: string, plan: Plan, isDriven: boolean): string {
  const title = `${plan.voters.length} × ${node}`;
  return servedPage(
    title,
    [
      `<header class="row"><h1>${escaped(title)}</h1><span class="soft">${escaped(id)}, seed ${plan.seed}</span><a href="/">All runs</a></header>`,
      '<main>',
      '<div class="panel outcome" role="status" id="outcome"></div>',
      '<p class="notice" role="alert" id="problem"></p>',
      '<div class="stage">',
      '<div class="ring" id="ring"></div>',
      '<div class="side">',
      '<section class="panel" aria-label="Current status"><dl id="numbers"><dt class="soft">phase</dt><dd>reading the history …</dd></dl></section>',
      `<ul class="nodes">${plan.nodes.map((name) => `<li>${cardHolder(name, isDriven)}</li>`).join('')}</ul>`,
      ...(isDriven
        ? [...plan.nodes.map(panel), '<p class="soft" id="hint">Select a node to see its actions.</p>']
        : []),
      '<section class="panel clients"><h2>Clients</h2><table id="requests"></table></section>',
      '</div>',
      '<div class="space-time" id="lately" tabindex="0" role="group" aria-label="Recent events"></div>',
      '</div>',
      '</main>',
      `<script type="module">${script}</script>`,
    ],
    'connected scripts',
  );
}

function panel(node: NodeId): string {
  return `<section class="panel" aria-label="${escaped(node)}" data-of="${escaped(node)}" id="${escaped(panelOf(node))}" hidden></section>`;
}

/**
 * Returns the HTML element that will show a node's status. It is a button if the page can control the
 * cluster.
 */
function cardHolder(node: NodeId, isDriven: boolean): string {
  const id = escaped(cardOf(node));
  return isDriven
    ? `<button id="${id}" data-node="${escaped(node)}" aria-pressed="false"></button>`
    : `<div id="${id}"></div>`;
}
