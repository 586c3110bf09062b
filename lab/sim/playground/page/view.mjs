/** Renders the whole page from the player's state. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { renderKey } from '../../../results/diagram/key.ts';
import { LatestRequests } from '../../../results/diagram/requests.ts';
import { renderRing } from '../../../results/diagram/ring.ts';
import { renderSpaceTime } from '../../../results/diagram/space-time.ts';
import { breakableRules } from '../breakable-rules.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import { narrator } from './narrator.mjs';
import { nodeCards } from './node-cards.mjs';
import { nodePanel } from './node-panel.mjs';
import { messageNarrator, prints, problems } from './own-node.mjs';
import { rulePanel } from './rule-panel.mjs';
import { languages, translatorFor } from './texts.mjs';

/** How much virtual time the space-time diagram shows at once. */
const windowNs = 400e6;
const rates = [0, 10, 50];

export function view(state) {
  const translate = translatorFor(state.language);
  const content =
    state.player.experiment === null
      ? html`<main><p role="status">${translate('loading')}</p></main>`
      : main({ ...state, translate });
  return html`${header({ ...state, translate })}${content}`;
}

function header({ player: { isOwn, scenario }, language, translate, handlers }) {
  const tours = html`<label
    >${translate('scenarios')}
    <select id="scenario" @change=${(event) => handlers.scenario(event.target.value)}>
      <option value="" ?selected=${scenario === null}>${translate('own')}</option>
      ${scenarios.map(
        ({ name, title }) =>
          html`<option value=${name} ?selected=${name === scenario?.name}>${title[language]}</option>`,
      )}
    </select></label
  >`;
  return html`
    <header class="row">
      <h1>${translate(isOwn ? 'ownTitle' : 'title')}</h1>
      ${isOwn ? nothing : tours}
      <select aria-label="language / 语言" @change=${(event) => handlers.language(event.target.value)}>
        ${Object.entries(languages).map(
          ([name, label]) => html`<option value=${name} ?selected=${name === language}>${label}</option>`,
        )}
      </select>
      <button @click=${() => (isOwn ? handlers.close() : handlers.link())}>
        ${translate(isOwn ? 'toEditor' : 'link')}
      </button>
    </header>
  `;
}

function main({ player, chosen, language, notice, testResult, isBusy, translate, handlers }) {
  const { experiment, atNs, isOwn, isGenerated } = player;
  const { nodes } = player.moment;
  const timeWindow = experiment.moments.between(Math.max(0, atNs - windowNs), Math.max(atNs, windowNs));
  const shared = { ...handlers, player, chosen, translate, nodes, isBusy };
  return html`
    <main data-digest=${experiment.digest}>
      ${notice === undefined ? nothing : html`<p class="notice" role="status">${translate(notice)}</p>`}
      ${isOwn ? messageNarrator(shared) : narrator({ player, language, translate, handlers })}
      <div class="stage">
        <div>
          <div class="ring" @pointerdown=${handlers.press}>${unsafeHTML(renderRing(player.moment).text)}</div>
          ${controls(player, translate, handlers)}
          ${isOwn ? [prints(shared), restart(experiment, translate, handlers)] : nothing}
        </div>
        <div class="side">
          ${nodeCards(shared)} ${isOwn ? problems(shared) : nothing} ${nodePanel(shared)}
          ${alerts(experiment, atNs, translate, handlers)}
          <section class=${isOwn ? 'last' : ''} aria-label=${translate('key')}>
            ${unsafeHTML(renderKey(language).text)}
          </section>
          <section class="panel">
            <h2>${translate('requests')}</h2>
            <table>
              ${unsafeHTML(requestsAt(player).rows(language).text)}
            </table>
          </section>
        </div>
      </div>
      <div class="space-time" tabindex="0">${unsafeHTML(renderSpaceTime(timeWindow, atNs).text)}</div>
      ${isGenerated || isOwn ? nothing : [rules(experiment, translate, handlers), restart(experiment, translate, handlers)]}
      ${isOwn ? nothing : rulePanel({ testResult, translate, runTest: handlers.runTest })}
    </main>
  `;
}

function requestsAt({ experiment, atNs }) {
  const requests = new LatestRequests();
  for (const event of experiment.history) {
    if (event.time > atNs) break;
    if (typeof event.process === 'number') requests.see(event);
  }
  return requests;
}

function alerts({ alerts: { rule, client }, isUnchecked, hasStopped }, atNs, translate, handlers) {
  const alert = (found, broken, holds) => {
    const isOn = found !== undefined && found.atNs <= atNs;
    if (hasStopped && !isOn) return nothing;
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
    ${alert(rule, 'rule', isUnchecked ? 'unchecked' : 'ruleHolds')} ${alert(client, 'client', 'clientHolds')}
  </div>`;
}

function controls(player, translate, handlers) {
  const { atNs, endNs, isPlaying, isGenerated } = player;
  const remark = isGenerated ? 'follows' : atNs < endNs && !isPlaying ? 'past' : undefined;
  const key = (label, sign, run) =>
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
      @input=${(event) => handlers.seek(Number(event.target.value) * 1e6)}
    />
    <output>${(atNs / 1e9).toFixed(3)} s</output>
    ${remark && html`<p class="soft">${translate(remark)}</p>`}
  </div>`;
}

function rules(experiment, translate, handlers) {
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

function restart({ setup: { rate } }, translate, handlers) {
  return html`<div class="restart row">
    <label
      >${translate('clients')}
      <select id="rate">
        ${rates.map((value) => html`<option ?selected=${value === rate}>${value}</option>`)}
      </select></label
    >
    <button @click=${handlers.restart}>${translate('restart')}</button>
  </div>`;
}

function ruleBox({ name, does: bug, source }, experiment, handlers) {
  return html`<label
    ><input
      type="checkbox"
      .checked=${experiment.disabledRules.has(name)}
      @change=${(event) => handlers.act({ do: event.target.checked ? 'break' : 'mend', rule: name })}
    />
    ${bug} <cite>${source}</cite></label
  >`;
}
