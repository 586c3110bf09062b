/** The page as a function of the player's state. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { renderKey } from '../../../results/diagram/key.ts';
import { LatestRequests } from '../../../results/diagram/requests.ts';
import { renderRing } from '../../../results/diagram/ring.ts';
import { renderSpaceTime } from '../../../results/diagram/space-time.ts';
import { breakableRules } from '../breakable-rules.ts';
import { scenes } from '../scenarios/scenarios.ts';
import { narrator } from './narrator.mjs';
import { nodeCards } from './node-cards.mjs';
import { nodePanel } from './node-panel.mjs';
import { rulePanel } from './rule-panel.mjs';
import { languages, wordsOf } from './words.mjs';

/** The length of the diagram of space and time. */
const stretchNs = 400e6;
const rates = [0, 10, 50];

export function view({ player, chosen, language, notice, answer, does }) {
  const say = wordsOf(language);
  const { experiment, atNs, scene } = player;
  const { nodes } = player.moment;
  const stretch = experiment.moments.between(Math.max(0, atNs - stretchNs), Math.max(atNs, stretchNs));
  const shared = { player, chosen, say, nodes, act: does.act, choose: does.choose };
  return html`
    <header class="row">
      <h1>${say('title')}</h1>
      <label
        >${say('scenes')}
        <select id="scene" @change=${(event) => does.scene(event.target.value)}>
          <option value="" ?selected=${scene === null}>${say('own')}</option>
          ${scenes.map(
            ({ name, title }) =>
              html`<option value=${name} ?selected=${name === scene?.name}>${title[language]}</option>`,
          )}
        </select></label
      >
      <select aria-label="language / 语言" @change=${(event) => does.language(event.target.value)}>
        ${Object.entries(languages).map(
          ([name, label]) => html`<option value=${name} ?selected=${name === language}>${label}</option>`,
        )}
      </select>
      <button @click=${does.link}>${say('link')}</button>
    </header>
    <main data-digest=${experiment.digest}>
      ${notice === undefined ? nothing : html`<p class="notice" role="status">${say(notice)}</p>`}
      ${narrator({ player, language, say, does })}
      <div class="stage">
        <div>
          <div class="ring" @pointerdown=${does.press}>${unsafeHTML(renderRing(player.moment))}</div>
          ${controls(player, say, does)}
        </div>
        <div class="side">
          ${nodeCards(shared)} ${nodePanel(shared)} ${lights(experiment.lights, atNs, say, does)}
          <section aria-label=${say('key')}>${unsafeHTML(renderKey(language))}</section>
          <section class="panel">
            <h2>${say('asked')}</h2>
            <table>
              ${unsafeHTML(requestsAt(player).rows(language))}
            </table>
          </section>
        </div>
      </div>
      <div class="space-time" tabindex="0">${unsafeHTML(renderSpaceTime(stretch, atNs))}</div>
      ${player.isDrawn ? nothing : rules(experiment, say, does)} ${rulePanel({ answer, say, ask: does.ask })}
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

function lights({ rule, client }, atNs, say, does) {
  const light = (found, broken, holds) => {
    const isOn = found !== undefined && found.atNs <= atNs;
    return html`<div class=${`light ${isOn ? 'fail' : 'pass'}`} role="status">
      <b>${say(isOn ? broken : holds)}</b>
      ${
        isOn
          ? html`<p lang="en">
                ${found.says} ${found.source === undefined ? nothing : html`<cite>${found.source}</cite>`}
              </p>
              <button @click=${() => does.seek(found.atNs)}>${say('show')}</button>`
          : nothing
      }
    </div>`;
  };
  return html`<div class="row buttons">
    ${light(rule, 'rule', 'ruleHolds')} ${light(client, 'client', 'clientHolds')}
  </div>`;
}

function controls(player, say, does) {
  const { atNs, endNs, isPlaying, isDrawn } = player;
  const remark = isDrawn ? 'follows' : atNs < endNs && !isPlaying ? 'past' : undefined;
  const key = (label, sign, run) =>
    html`<button title=${label} aria-label=${label} @click=${run}>${sign}</button>`;
  return html`<div class="controls row buttons">
    ${key(say('back'), '◀|', does.back)}
    ${key(say(isPlaying ? 'pause' : 'play'), isPlaying ? '❚❚' : '▶', does.play)}
    ${key(say('forward'), '|▶', does.forward)} ${key(say('slower'), '−', () => does.speed(1 / 2))}
    ${key(say('faster'), '+', () => does.speed(2))}
    <input
      type="range"
      aria-label=${say('time')}
      min="0"
      max=${Math.round(endNs / 1e6)}
      .value=${String(Math.round(atNs / 1e6))}
      @input=${(event) => does.seek(Number(event.target.value) * 1e6)}
    />
    <output>${(atNs / 1e9).toFixed(3)} s</output>
    ${remark && html`<p class="soft">${say(remark)}</p>`}
  </div>`;
}

function rules(experiment, say, does) {
  const { rate } = experiment.setup;
  return html`<details class="rules">
      <summary>${say('rules')}</summary>
      <p class="soft">${say('rulesHint')}</p>
      <div lang="en">
        ${breakableRules.map(
          ([theme, rules]) =>
            html`<fieldset>
              <legend class="soft">${say(theme)}</legend>
              ${rules.map((rule) => ruleBox(rule, experiment, does))}
            </fieldset>`,
        )}
      </div>
    </details>
    <div class="anew row">
      <label
        >${say('clients')}
        <select id="rate">
          ${rates.map((one) => html`<option ?selected=${one === rate}>${one}</option>`)}
        </select></label
      >
      <button @click=${does.restart}>${say('restart')}</button>
    </div>`;
}

function ruleBox({ name, does: wrong, source }, experiment, does) {
  return html`<label
    ><input
      type="checkbox"
      .checked=${experiment.broken.has(name)}
      @change=${(event) => does.act({ do: event.target.checked ? 'break' : 'mend', rule: name })}
    />
    ${wrong} <cite>${source}</cite></label
  >`;
}
