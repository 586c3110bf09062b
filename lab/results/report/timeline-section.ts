/** The markup around the timeline's canvas: its controls and its legend. */
import { markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import type { ColourName } from '../../explain/diagram/palette.ts';
import { notationHelp } from './html-page.ts';
import type { TimelineData } from './timeline-data.ts';

type Swatch = readonly [
  name: string,
  colour: ColourName,
  shape?: 'faint' | 'thin' | 'medium' | 'dot' | 'hatched',
];

/** The page's script places each part beside its track. */
function legendPart(track: string, title: string, swatches: readonly Swatch[]): Markup {
  const items = swatches.map(
    ([name, colour, shape = '']) =>
      markup`<span><i class="${shape}" style="--swatch:var(--${colour})"></i>${name}</span>`,
  );
  return markup`<div data-track="${track}"><b>${title}</b>${items}</div>`;
}

function legend({ faults, lags, scenarios }: TimelineData): Markup[] {
  const unsuccessful: Swatch[] = [
    ['refused', 'fail'],
    ['unknown', 'info'],
  ];
  return [
    ...(scenarios.length === 0
      ? []
      : [
          legendPart('ruler', 'Scenarios', [
            ['reached its state', 'accent', 'faint'],
            ...(scenarios.every(({ isReached }) => isReached)
              ? []
              : [['not seen to reach it', 'undecided', 'faint'] as const]),
          ]),
        ]),
    ...(faults.length === 0
      ? []
      : [
          legendPart('faults', 'Faults', [
            ['active', 'soft'],
            ['starts, heals', 'soft', 'faint'],
          ]),
        ]),
    legendPart('nodes', 'Roles of the nodes', [
      ['leader', 'read'],
      ['follower', 'read', 'thin'],
      ['candidate', 'candidate', 'medium'],
      ['paused', 'paused'],
      ['down', 'soft', 'hatched'],
    ]),
    legendPart('rate', 'Responses per second', [['succeeded', 'ok'], ...unsuccessful]),
    legendPart('latency', 'One dot per operation', [
      ['read', 'read', 'dot'],
      ['write', 'write', 'dot'],
      ['compare-and-set', 'cas', 'dot'],
      ...unsuccessful.map(([name, colour]): Swatch => [name, colour, 'dot']),
      ...(lags.length === 0 ? [] : [['the lab stalled', 'lag-veil'] as const]),
    ]),
  ];
}

function scenarioMenu({ scenarios }: TimelineData): Markup {
  if (scenarios.length === 0) return nothing;
  const options = scenarios.map(
    ({ name, isReached, outcome }, at) =>
      markup`<option value="${name}">${at + 1}. ${name}${isReached ? '' : ` (${outcome})`}</option>`,
  );
  return markup`<select id="scenario" aria-label="zoom to a scenario"><option value="">zoom to a scenario</option>${options}</select>`;
}

/** @param evidence the lines of the history on which the timeline opens */
export function timelineSection(data: TimelineData, evidence: readonly number[] = []): Markup {
  return stacked([
    markup`<section id="timeline-section" data-evidence="${JSON.stringify(evidence)}">`,
    markup`<div class="row buttons">`,
    markup`<h2>Timeline</h2><span id="span" class="small"></span>`,
    markup`<button id="forget" hidden>clear highlight</button>`,
    scenarioMenu(data),
    markup`<button id="clients" aria-pressed="false" title="show each client's operations">client rows</button>`,
    markup`<select id="key" aria-label="highlight one key"><option value="">all keys</option></select>`,
    markup`<button id="zoom-in" title="zoom in (+)">+</button><button id="zoom-out" title="zoom out (−)">−</button><button id="zoom-all" title="the whole run (0)">whole run</button>`,
    markup`</div>`,
    markup`<div class="stage">`,
    markup`<div class="plot"><canvas id="timeline" tabindex="0" aria-label="timeline of the run"></canvas><canvas id="overview" aria-label="overview of the run"></canvas><div id="cursor"></div></div>`,
    markup`<div class="legend">${legend(data)}</div>`,
    markup`<details id="nodes"><summary>Last reported node status at <b></b></summary><div class="scroll" tabindex="0"><table></table></div></details>`,
    markup`</div>`,
    markup`<p class="small"><span class="hint">Drag to pan, and use Ctrl + wheel or the overview to zoom. Keys: + − 0 ← →, Shift + ← →. </span>While few terms are visible, each has its own colour. ${notationHelp}</p>`,
    markup`</section>`,
  ]);
}
