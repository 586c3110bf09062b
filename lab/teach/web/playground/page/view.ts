/** Renders the whole page from the player's state. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { renderKey } from '../../../../explain/diagram/key.ts';
import { LatestRequests } from '../../../../explain/diagram/requests.ts';
import { renderRing } from '../../../../explain/diagram/ring.ts';
import { renderSpaceTime } from '../../../../explain/diagram/space-time.ts';
import type { Language } from '../../../../explain/story/text.ts';
import type { NamedMutant } from '../../../../support/mutants.ts';
import type { Setup } from '../actions.ts';
import { breakableRules } from '../breakable-rules.ts';
import { Experiment } from '../experiment.ts';
import type { Alert } from '../manual-run.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import { narrator } from './narrator.ts';
import { nodeCards } from './node-cards.ts';
import { nodePanel } from './node-panel.ts';
import { chosenFields, messageNarrator, prints, problems } from './own-node.ts';
import type { Player } from './player.ts';
import { rulePanel } from './rule-panel.ts';
import { languages, translatorFor, type TextName } from './texts.ts';
import type { EventOn, Handlers, PageState, Rendered, ViewContext } from './view-context.ts';

/** How much virtual time the space-time diagram shows at once. */
const windowNs = 400e6;
const rates = [0, 10, 50];

export function view(state: PageState, handlers: Handlers): Record<'toolbar' | 'content', Rendered> {
  const translate = translatorFor(state.language);
  const context = { ...state, handlers, translate };
  const content = state.player.isLoading
    ? html`<main><p role="status">${translate('loading')}</p></main>`
    : main(context);
  return { toolbar: toolbar(context), content };
}

function toolbar({ player: { isOwn, scenario }, language, translate, handlers }: ViewContext): Rendered {
  const tours = html`<label class="tours"
    >${translate('scenarios')}
    <select
      id="scenario"
      @change=${(event: EventOn<HTMLSelectElement>) => handlers.scenario(event.currentTarget.value)}
    >
      <option value="" ?selected=${scenario === null}>${translate('own')}</option>
      ${scenarios.map(
        ({ name, title }) =>
          html`<option value=${name} ?selected=${name === scenario?.name}>${title[language]}</option>`,
      )}
    </select></label
  >`;
  return html`
    <h1>${translate(isOwn ? 'ownTitle' : 'title')}</h1>
    <span class="gap"></span>
    ${isOwn ? nothing : tours}
    <select
      aria-label="language / 语言"
      @change=${(event: EventOn<HTMLSelectElement>) => handlers.language(event.currentTarget.value as Language)}
    >
      ${Object.entries(languages).map(
        ([name, label]) => html`<option value=${name} ?selected=${name === language}>${label}</option>`,
      )}
    </select>
    <button @click=${() => (isOwn ? handlers.close() : handlers.link())}>
      ${translate(isOwn ? 'toEditor' : 'link')}
    </button>
  `;
}

function main(context: ViewContext): Rendered {
  const { player, language, notice, translate, handlers } = context;
  const { experiment, own, isOwn } = player;
  const { nodes } = player.moment;
  return html`
    <main data-digest=${experiment.digest}>
      ${notice === undefined ? nothing : html`<p class="notice" role="status">${translate(notice)}</p>`}
      ${own ? messageNarrator(own, context) : narrator(context)}
      <div class="stage">
        <div>
          <div class="ring" @pointerdown=${handlers.press}>${unsafeHTML(renderRing(player.moment).text)}</div>
          ${controls(context)} ${own ? prints(own, context) : nothing}
          <section class="panel requests">
            <h2>${translate('requests')}</h2>
            <table>
              ${unsafeHTML(requestsAt(player).rows(language).text)}
            </table>
          </section>
          ${own ? restart(own.setup, context) : nothing}
        </div>
        <div class="side">
          ${nodeCards(nodes, context)} ${own ? problems(own, context) : nothing} ${nodePanel(nodes, context)}
          ${timeline(context)} ${alerts(context)} ${own ? chosenFields(context) : nothing}
          <section class=${isOwn ? 'last' : ''} aria-label=${translate('key')}>
            ${unsafeHTML(renderKey(language).text)}
          </section>
        </div>
      </div>
      ${experiment instanceof Experiment ? [rules(experiment, context), restart(experiment.setup, context)] : nothing}
      ${isOwn ? nothing : rulePanel(context)}
    </main>
  `;
}

function timeline({ player: { experiment, atNs }, translate }: ViewContext): Rendered {
  const timeWindow = experiment.moments.between(Math.max(0, atNs - windowNs), Math.max(atNs, windowNs));
  return html`<section class="timeline">
    <p class="soft hint">${translate('timeline')}</p>
    <div class="space-time" tabindex="0">${unsafeHTML(renderSpaceTime(timeWindow, atNs, true).text)}</div>
  </section>`;
}

function requestsAt({ experiment, atNs }: Player): LatestRequests {
  const requests = new LatestRequests();
  for (const event of experiment.history) {
    if (event.time > atNs) break;
    if (typeof event.process === 'number') requests.see(event);
  }
  return requests;
}

function alerts({ player: { experiment, own, atNs }, translate, handlers }: ViewContext): Rendered {
  const { rule, client } = experiment.alerts;
  const alert = (found: Alert | undefined, broken: TextName, holds: TextName): Rendered => {
    const isOn = found !== undefined && found.atNs <= atNs;
    if (own?.hasStopped && !isOn) return nothing;
    const step = isOn ? found.untilStep : undefined;
    const isUndecided = isOn ? step !== undefined : holds === 'unchecked';
    return html`<div class=${`alert ${isUndecided ? 'undecided' : isOn ? 'fail' : 'pass'}`} role="status">
      <b>${step === undefined ? translate(isOn ? broken : holds) : translate('unfinished', { step })}</b>
      ${
        isOn
          ? html`<p lang="en">
                ${found.message} ${found.source === undefined ? nothing : html`<cite>${found.source}</cite>`}
              </p>
              <button @click=${() => handlers.seek(found.atNs)}>${translate('show')}</button>`
          : nothing
      }
    </div>`;
  };
  return html`<div class="row buttons">
    ${alert(rule, 'rule', own?.isUnchecked ? 'unchecked' : 'ruleHolds')}
    ${alert(client, 'client', 'clientHolds')}
  </div>`;
}

function controls({ player, translate, handlers }: ViewContext): Rendered {
  const { atNs, endNs, isPlaying, isGenerated } = player;
  const remark = isGenerated ? 'follows' : atNs < endNs && !isPlaying ? 'past' : undefined;
  const key = (label: string, sign: string, run: () => void): Rendered =>
    html`<button title=${label} aria-label=${label} @click=${run}>${sign}</button>`;
  return html`<div class="controls row buttons">
    ${key(translate('back'), '◀|', handlers.back)}
    ${key(translate(isPlaying ? 'pause' : 'play'), isPlaying ? '❚❚' : '▶', handlers.play)}
    ${key(translate('forward'), '|▶', handlers.forward)}
    ${key(translate('slower'), '−', () => handlers.speed(1 / 2))}
    ${key(translate('faster'), '+', () => handlers.speed(2))}
    <input
      type="range"
      aria-label=${translate('time')}
      min="0"
      max=${Math.round(endNs / 1e6)}
      .value=${String(Math.round(atNs / 1e6))}
      @input=${(event: EventOn<HTMLInputElement>) => handlers.seek(Number(event.currentTarget.value) * 1e6)}
    />
    <output>${(atNs / 1e9).toFixed(3)} s</output>
    ${remark && html`<p class="soft">${translate(remark)}</p>`}
  </div>`;
}

function rules(experiment: Experiment, { translate, handlers }: ViewContext): Rendered {
  return html`<details class="rules">
    <summary>${translate('rules')}</summary>
    <p class="soft">${translate('rulesHint')}</p>
    <div lang="en">
      ${breakableRules.map(
        ([theme, rules]) =>
          html`<fieldset>
            <legend class="soft">${translate(theme)}</legend>
            ${rules.map((rule) => ruleBox(rule, experiment, handlers))}
          </fieldset>`,
      )}
    </div>
  </details>`;
}

function restart({ rate }: Setup, { translate, handlers }: ViewContext): Rendered {
  return html`<div class="restart row">
    <label
      >${translate('rate')}
      <select id="rate">
        ${rates.map((value) => html`<option ?selected=${value === rate}>${value}</option>`)}
      </select></label
    >
    <button @click=${handlers.restart}>${translate('restart')}</button>
  </div>`;
}

function ruleBox(
  { name, does: bug, source }: NamedMutant,
  experiment: Experiment,
  handlers: Handlers,
): Rendered {
  return html`<label
    ><input
      type="checkbox"
      .checked=${experiment.disabledRules.has(name)}
      @change=${(event: EventOn<HTMLInputElement>) => handlers.act({ do: event.currentTarget.checked ? 'break' : 'mend', rule: name })}
    />
    ${bug} <cite>${source}</cite></label
  >`;
}
