/** Draws the live cluster: the ring with its client, the fields of one node, and what is wrong. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { renderLog } from '../../../../explain/diagram/log-strip.ts';
import type { Moment } from '../../../../explain/diagram/moment.ts';
import { LatestRequests } from '../../../../explain/diagram/requests.ts';
import { renderRing } from '../../../../explain/diagram/ring.ts';
import { closestTo } from '../../../../support/page/elements.ts';
import type { PlaygroundAction } from '../../playground/actions.ts';
import type { LiveSimulation } from '../../playground/guest/live-run.ts';
import { fieldList } from '../../playground/page/field-list.ts';
import { translatorFor, type TextName } from '../../playground/page/texts.ts';
import type { App } from './app.ts';
import { liveTexts } from './live-texts.ts';

export interface LiveControls {
  readonly run: LiveSimulation;
  readonly chosen: string;
  readonly isPlaying: boolean;
  readonly isOpen: boolean;
  readonly isWaiting: boolean;
  choose(node: string): void;
  togglePlaying(): void;
  toggleOpen(): void;
  restart(): void;
  act(action: PlaygroundAction): void;
}

const entriesShown = 8;
/** More would slow the page, and could not be told apart. */
const messagesMax = 100;

export function liveView(live: LiveControls, app: App): TemplateResult {
  const { run, isOpen, isPlaying, isWaiting } = live;
  const [texts, translate] = [liveTexts[app.locale], translatorFor(app.locale)];
  const { moment } = run;
  const button = (name: TextName, sign: string, onClick: () => void): TemplateResult =>
    html`<button title=${translate(name)} aria-label=${translate(name)} ?hidden=${!isOpen} @click=${onClick}>
      ${sign}
    </button>`;
  return html`<div class="bar">
      <h2>
        <button id="live-title" aria-expanded=${isOpen} @click=${() => live.toggleOpen()}>
          ${texts.title}
        </button>
      </h2>
      <span id="live-time" class="soft gap" ?hidden=${!isOpen}
        >${isWaiting && isPlaying ? texts.waits : `${(run.atNs / 1e9).toFixed(2)} s`}</span
      >
      ${button(isPlaying ? 'pause' : 'play', isPlaying ? '❚❚' : '▶', () => live.togglePlaying())}
      ${button('restart', '↻', () => live.restart())}
    </div>
    <div class="scene" ?hidden=${!isOpen}>
      ${moment === undefined ? nothing : [ring(live, moment, app), chosenNode(live, moment, app)]}
      ${problem(run, app) ?? html`<p class="caption soft">${moment === undefined ? translate('loading') : texts.hint}</p>`}
    </div>`;
}

function ring(live: LiveControls, moment: Moment, { locale }: App): TemplateResult {
  const { requests, clientMessages } = live.run;
  const latest = new LatestRequests();
  for (const event of requests) latest.see(event);
  const transmissions = [...clientMessages, ...moment.transmissions.slice(0, messagesMax)];
  const client = [liveTexts[locale].client, ...latest.last(locale)];
  const onPress = (event: Event): void =>
    live.choose(closestTo(event, '[data-node]')?.dataset.node ?? live.chosen);
  return html`<div class="ring" @pointerdown=${onPress}>
    ${unsafeHTML(renderRing({ ...moment, transmissions }, client).text)}
  </div>`;
}

function chosenNode(live: LiveControls, { nodes }: Moment, { locale }: App): TemplateResult | undefined {
  const translate = translatorFor(locale);
  const node = nodes.find(({ id }) => id === live.chosen);
  if (node === undefined) return undefined;
  const action = node.state === 'down' ? 'start' : 'kill';
  const from = Math.max(1, node.lastIndex - entriesShown + 1);
  return html`<div class="chosen">
    <div>
      <select
        aria-label=${translate('node')}
        @change=${({ target }: Event) => live.choose((target as HTMLSelectElement).value)}
      >
        ${nodes.map(({ id }) => html`<option .selected=${id === node.id}>${id}</option>`)}
      </select>
      <button ?disabled=${live.run.hasStopped} @click=${() => live.act({ do: action, node: node.id })}>
        ${translate(action)}
      </button>
    </div>
    ${node.entries.length === 0 || node.state === 'down' ? nothing : unsafeHTML(renderLog(node, from, entriesShown).text)}
    ${fieldList(node)}
  </div>`;
}

function problem(
  { refusal, problems, hasStopped }: LiveSimulation,
  { locale, editor }: App,
): TemplateResult | undefined {
  const [texts, translate] = [liveTexts[locale], translatorFor(locale)];
  const shown = refusal ?? problems.at(-1);
  if (shown === undefined) return undefined;
  const { kind, node = '', message, location } = shown;
  const isEarlier = refusal !== undefined && !hasStopped;
  return html`<p id="live-problem" class="caption ${isEarlier ? 'undecided' : 'fail'}" title=${message}>
    <b>${isEarlier ? texts.earlierCode : translate(kind, { nodes: node })}</b>
    ${location === undefined ? nothing : html`<button class="link" @click=${() => editor.goTo(location.line)}>${texts.line(location.line)}</button>`}
    ${isEarlier ? nothing : html`<span lang="en">${message}</span>`}
  </p>`;
}
