/** The right pane: which steps passed, and why the next one did not. */
import { html, nothing, type TemplateResult } from 'lit-html';
import type { PageFailure, StageLine } from '../protocol.ts';
import type { App } from './app.ts';
import { sectionLink } from './chapter-view.ts';

type Part = TemplateResult | typeof nothing;

const signs = { running: '…', passed: '✓', failed: '✗', inconclusive: '?', skipped: '–' };
const styles = {
  fail: 'fail',
  invalid: 'fail',
  unfinished: 'undecided',
  undecided: 'undecided',
  error: 'error',
};
/** After a file is loaded, dozens of stages pass. */
const stagesMax = 5;
const eventsMax = 6;

export function resultView(app: App): TemplateResult {
  const { texts, status, result, stages } = app;
  return html`<section id="result" class="pane" aria-label=${texts.result} data-status=${status}>
    <div class="bar">
      <h2>${texts.result}</h2>
      <span class="soft status">${statusText(app)}</span>
    </div>
    <div class="text" id="result-text" tabindex="0">
      ${passedBanner(app)}
      <ul class="stages">
        ${stages.slice(-stagesMax).map((line) => stageLine(app, line))}
      </ul>
      <div class=${app.isResultCurrent ? '' : 'stale'}>
        ${result === undefined ? nothing : result.failure === undefined ? completed(app) : failureView(app, result.failure)}
      </div>
      ${leftOver(app)}
    </div>
  </section>`;
}

export function statusText({ status, texts, work, checksWhileTyping }: App): string {
  if (status === 'done' || (status === 'edited' && checksWhileTyping)) return '';
  if (status === 'edited') return texts.edited;
  return status === 'loading' && work.language === 'python' ? texts.loadingPython : texts.checking;
}

function titleOf({ sections }: App, id: string): string {
  return sections.find((section) => section.id === id)?.title ?? id;
}

/** Leads on from the step that the student is reading, once that has passed. */
function passedBanner(app: App): Part {
  const { section, sections, passed, texts } = app;
  const next = sections[sections.indexOf(section) + 1];
  const isChecked = [`step ${section.id}`, 'earlier steps'].some((name) => app.result?.passed.includes(name));
  if (next === undefined || !isChecked || !passed.some(({ id }) => id === section.id)) return nothing;
  return html`<div class="card pass" id="passed">
    <b>✓ ${texts.stepPasses(section.id)}</b>
    ${sectionLink(app, next.id, `${next.title} →`, 'button primary')}
  </div>`;
}

function stageLine(app: App, { name, outcome, skipped }: StageLine): TemplateResult {
  const { texts } = app;
  const [kind, id = ''] = name.split(' ');
  const text = kind === 'step' ? titleOf(app, id) : kind === 'lab' ? texts.search(id) : texts.earlierSteps;
  return html`<li data-stage=${name} data-outcome=${outcome}>
    <span class="sign" role="img" aria-label=${texts.outcomes[outcome]}>${signs[outcome]}</span>
    <span
      >${text}${skipped.length === 0 ? nothing : html`<small class="soft"> ${texts.skipped(skipped.join(', '))}</small>`}</span
    >
  </li>`;
}

function completed(app: App): TemplateResult {
  const { texts, currentStep } = app;
  return html`<div class="card pass" id="completed">
      <b>${texts.completed}</b>
      ${currentStep === undefined ? nothing : html`<p>${texts.optional} ${sectionLink(app, currentStep.id, titleOf(app, currentStep.id))}</p>`}
    </div>
    ${printedView(app)}`;
}

function failureView(app: App, failure: PageFailure): TemplateResult {
  const { texts, section } = app;
  const { verdict, headline, step, taughtIn, line, viewer, rows = [], check } = failure;
  const [, unknown] = /(\w+)'? is not defined/.exec(line?.action ?? '') ?? [];
  const printed = app.result?.printed ?? '';
  const isSilent = printed === '' && !['invalid', 'error'].includes(verdict);
  const ahead = verdict !== 'error' && app.isAhead(failure) ? step : undefined;
  const reading = [step, taughtIn].filter((id) => id !== undefined).filter((id) => id !== section.id);
  return html`<div
      id="failure"
      class="card ${ahead === undefined ? styles[verdict] : 'undecided'}"
      data-verdict=${verdict}
      data-step=${step ?? ''}
      data-check=${check ?? ''}
    >
      <small
        >${ahead === undefined ? texts.verdicts[verdict] : `${texts.ahead(ahead)}${verdict === 'unfinished' ? ` (${texts.outcomes.inconclusive})` : ''}`}</small
      >
      <b class="headline">${headline}</b>
      ${line === undefined ? nothing : html`<p><button class="link" id="line" @click=${() => app.editor.goTo(line.number)}>${texts.line(line.number)}</button>${headline.includes(line.action) ? '' : `: ${line.action}`}</p>`}
      ${viewer === undefined ? nothing : html`<button id="open-viewer" @click=${() => app.openViewer(failure)}>${texts.openViewer}</button>`}
    </div>
    ${unknown === undefined ? nothing : html`<p id="hint">${texts.unknownName(unknown, app.work.language === 'python' ? 'self' : 'this')}</p>`}
    ${reading.map((id) => html`<p>${id === step ? texts.read : texts.taughtIn} ${sectionLink(app, id, titleOf(app, id))}</p>`)}
    ${printedView(app)} ${eventsView(app, failure)}
    <dl>
      ${rows.map(
        ([label, text]) =>
          html`<dt>${texts.labels[label] ?? label}</dt>
            <dd data-label=${label}>${text}</dd>`,
      )}
    </dl>
    ${isSilent ? html`<p class="soft">${texts.nothingPrinted(app.work.language === 'python' ? 'print' : 'console.log')}</p>` : nothing}`;
}

/** Shows the last events, and all that cause the failure. */
function eventsView({ texts }: App, { events = [] }: PageFailure): Part {
  if (events.length === 0) return nothing;
  const isShown = (at: number): boolean => at >= events.length - eventsMax || events[at]?.isKey === true;
  const items = events.map(({ label, text, isKey }, at) => {
    if (isShown(at))
      return html`<li class=${isKey ? 'is-key' : ''}>
        <span class="soft">${label}</span><span>${text}</span>
      </li>`;
    return at === 0 || isShown(at - 1) ? html`<li class="soft">…</li>` : nothing;
  });
  return html`<h3>${texts.events}</h3>
    <ol class="events">
      ${items}
    </ol>`;
}

function printedView({ texts, result }: App): Part {
  if (result === undefined || result.printed === '') return nothing;
  return html`<h3>${texts.printed}</h3>
    <pre id="printed" tabindex="0">${result.printed}</pre>`;
}

/** Lists what the passed steps still need on a real machine. */
function leftOver({ passed, texts }: App): Part {
  const items = passed.flatMap(({ id, endsLab, crashPoints }) => [
    ...(crashPoints.length === 0 ? [] : [texts.crashPoints(id, crashPoints.join(', '))]),
    ...(endsLab ? [texts.realCluster(id)] : []),
  ]);
  if (items.length === 0) return nothing;
  return html`<div id="left-over">
    <h3>${texts.leftOver}</h3>
    <ul>
      ${items.map((item) => html`<li>${item}</li>`)}
    </ul>
    <p class="soft">${texts.leftOverHint}</p>
  </div>`;
}
