/**
 * The web page of a run in progress. This file renders the static layout, and `live-parts.ts` renders the
 * content that changes.
 */
import type { NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { markup, type Markup } from '../../support/escape.ts';
import { pageScript } from '../report/page-script.ts';
import { cardOf, panelOf } from './live-parts.ts';
import { servedPage } from './served-page.ts';
import { inlineScripts, moduleScript } from '../report/html-page.ts';

/** @param node a description of the node under test */
export function livePage(id: string, node: string, plan: Plan, isDriven: boolean): string {
  const title = `${plan.voters.length} × ${node}`;
  return servedPage(
    {
      title,
      heading: { headline: title, below: [markup`<p class="soft">${id}, seed ${plan.seed}</p>`] },
      body: [
        markup`<main>`,
        markup`<div class="panel outcome" role="status" id="outcome"></div>`,
        markup`<p class="notice" role="alert" id="problem"></p>`,
        markup`<div class="stage">`,
        markup`<div class="ring" id="ring"></div>`,
        markup`<div class="side">`,
        markup`<section class="panel" aria-label="Current status"><dl id="numbers"><dt class="soft">phase</dt><dd>reading the history …</dd></dl></section>`,
        markup`<ul class="nodes">${plan.nodes.map((name) => markup`<li>${cardHolder(name, isDriven)}</li>`)}</ul>`,
        ...(isDriven
          ? [
              ...plan.nodes.map(panel),
              markup`<p class="soft" id="hint">Select a node to see its actions.</p>`,
            ]
          : []),
        markup`<section class="panel clients"><h2>Clients</h2><table id="requests"></table></section>`,
        markup`</div>`,
        markup`<div class="space-time" id="lately" tabindex="0" role="group" aria-label="Recent events"></div>`,
        markup`</div>`,
        markup`</main>`,
        moduleScript(pageScript('live')),
      ],
      allows: [inlineScripts, "connect-src 'self'"],
    },
    '../../',
  );
}

function panel(node: NodeId): Markup {
  return markup`<section class="panel" aria-label="${node}" data-of="${node}" id="${panelOf(node)}" hidden></section>`;
}

/**
 * Returns the HTML element that will show a node's status. It is a button if the page can control the
 * cluster.
 */
function cardHolder(node: NodeId, isDriven: boolean): Markup {
  const id = cardOf(node);
  return isDriven
    ? markup`<button id="${id}" data-node="${node}" aria-pressed="false"></button>`
    : markup`<div id="${id}"></div>`;
}
