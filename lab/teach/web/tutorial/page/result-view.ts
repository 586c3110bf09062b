/** The right pane: which steps passed, and why the next one did not. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { actionUnlessQuoted } from '../../../../explain/story/quoted-action.ts';
import type { PageFailure, StageLine } from '../protocol.ts';
import type { App } from './app.ts';
import { passedCard, sectionLink } from './chapter-view.ts';
import { languageHint } from './language-hint.ts';
import { downloadOffer, revealHint } from './task-help.ts';

type Optional = TemplateResult | typeof nothing;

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
  return html`<section
    id="result"
    class="pane"
    aria-label=${texts.result}
    data-status=${status}
    ?data-running=${stages.at(-1)?.outcome === 'running'}
  >
    <div class="bar">
      <h2>${texts.result}</h2>
      <span class="soft status">${statusText(app)}</span>
    </div>
    <div class="text" id="result-text" tabindex="0">
      ${passedBanner(app)} ${substepsView(app)}
      <ul class="stages">
        ${stages
          .filter(({ name }) => !name.startsWith('substep '))
          .slice(-stagesMax)
          .map((line) => stageLine(app, line))}
      </ul>
      <div class=${app.isResultCurrent ? '' : 'stale'}>
        ${result === undefined ? nothing : result.failure === undefined ? completed(app) : failureView(app, result.failure)}
      </div>
      ${waivedView(app)} ${leftOver(app)}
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

/** Leads on from the step or substep that the student is reading, once that has passed. */
function passedBanner(app: App): Optional {
  const { section, sections, result } = app;
  const step = app.progress.stepOf(section.id);
  if (step === undefined || result === undefined || !app.progress.hasPassed(section.id)) return nothing;
  const indexOf = (id: string | undefined): number => sections.findIndex((each) => each.id === id);
  const { failure } = result;
  // Once a step has passed, the student can skip its remaining substeps.
  const [id, last] = app.progress.hasPassed(step.id)
    ? [step.id, step.substeps.at(-1) ?? step.id]
    : [section.id, section.id];
  const next = sections[indexOf(last) + 1];
  const stillPasses =
    failure === undefined ||
    (failure.hasCrashed !== true && indexOf(failure.substep ?? failure.step) > indexOf(last));
  if (next === undefined || !stillPasses) return nothing;
  return html`<div id="passed">
      ${passedCard(app, id, sectionLink(app, next.id, `${next.title} →`, 'button primary'))}
    </div>
    ${step.endsLab ? downloadOffer(app, step.lab) : nothing}`;
}

function substepsView(app: App): Optional {
  const { substeps = [] } = app.progress.currentStep ?? {};
  if (substeps.length === 0) return nothing;
  const item = (id: string): TemplateResult =>
    html`<li
      data-substep=${id}
      class=${app.progress.hasPassed(id) ? 'passed' : ''}
      title=${titleOf(app, id)}
      aria-current=${id === app.progress.task ? 'step' : nothing}
    >
      ${sectionLink(app, id, app.progress.hasPassed(id) ? `✓ ${id}` : id)}
    </li>`;
  return html`<ol class="substeps" aria-label=${app.texts.substeps}>
    ${substeps.map(item)}
  </ol>`;
}

function stageLine(app: App, { name, outcome, skipped, waived }: StageLine): TemplateResult {
  const { texts } = app;
  const [kind, id = ''] = name.split(' ');
  const text = kind === 'step' ? titleOf(app, id) : kind === 'lab' ? texts.search(id) : texts.earlierSteps;
  const remark = (names: readonly string[], describe: (list: string) => string): Optional =>
    names.length === 0 ? nothing : html`<small class="soft"> ${describe(names.join(', '))}</small>`;
  return html`<li data-stage=${name} data-outcome=${outcome}>
    <span class="sign" role="img" aria-label=${texts.outcomes[outcome]}>${signs[outcome]}</span>
    <span>${text}${remark(skipped, texts.skipped)}${remark(waived, texts.waived)}</span>
  </li>`;
}

function completed(app: App): TemplateResult {
  const { texts } = app;
  const { currentStep } = app.progress;
  return html`<div class="card pass" id="completed">
      <b>${texts.completed}</b>
      ${currentStep === undefined ? nothing : html`<p>${texts.optional} ${sectionLink(app, currentStep.id, titleOf(app, currentStep.id))}</p>`}
    </div>
    ${printedView(app)}`;
}

function labelOf(app: App, failure: PageFailure): string {
  const { texts } = app;
  const { verdict, step, substep, hasCrashed } = failure;
  const task = substep ?? step;
  if (hasCrashed === true) return texts.crashed;
  if (task === undefined || verdict === 'error') return texts.verdicts[verdict];
  if (app.progress.hasPassed(task)) return texts.regressed(task, substep !== undefined);
  return app.reading.isAhead(failure) || substep !== undefined
    ? texts.ahead(task, substep !== undefined)
    : texts.verdicts[verdict];
}

/** Links to the sections that explain a failure. No section explains an exception. */
function readingView(app: App, { step, substep, taughtIn, hasCrashed }: PageFailure): TemplateResult[] {
  const { texts, section } = app;
  // A step's own section introduces its substeps.
  const task = app.progress.stepOf(section.id)?.id === step ? (substep ?? step) : step;
  return (hasCrashed === true ? [] : [task, taughtIn])
    .filter((id) => id !== undefined)
    .filter((id) => id !== section.id)
    .map(
      (id) =>
        html`<p class="reading">
          ${id === task && !app.progress.hasPassed(id) ? texts.read : texts.taughtIn}
          ${sectionLink(app, id, titleOf(app, id))}
        </p>`,
    );
}

function failureView(app: App, failure: PageFailure): TemplateResult {
  const { texts } = app;
  const { verdict, headline, step, substep, viewer, check, recommendation } = failure;
  const isAhead = verdict !== 'error' && app.reading.isAhead(failure);
  const { line, rows = [] }: Partial<PageFailure> =
    app.work.source === app.work.starter && isAhead ? {} : failure;
  const hint = languageHint(app, failure);
  const printed = app.result?.printed ?? '';
  const isSilent = printed === '' && !['invalid', 'error'].includes(verdict);
  const isUnread = isAhead && app.section.id !== (substep ?? step);
  // A bug in the new lines can show in an earlier substep or step, so the hints are those of the current task.
  const task =
    isUnread || step === undefined || failure.hasCrashed === true ? undefined : (app.progress.task ?? step);
  return html`<div
      id="failure"
      class="card ${isAhead ? 'task' : styles[verdict]}"
      data-verdict=${verdict}
      data-step=${step ?? ''}
      data-check=${check ?? ''}
    >
      <small>${labelOf(app, failure)}</small>
      <b class="headline">${headline}</b>
      ${line === undefined ? nothing : html`<p><button class="link" id="line" @click=${() => app.editor.goTo(line.number)}>${texts.line(line.number)}</button>${actionUnlessQuoted(line, headline).map((action) => `: ${action}`)}</p>`}
      <div class="actions">
        ${viewer === undefined ? nothing : html`<button id="open-viewer" @click=${() => app.openViewer(failure)}>${texts.openViewer}</button>`}
        ${task === undefined ? nothing : html`<button id="show-hint" @click=${() => revealHint(app, task)}>${texts.showHint}</button>`}
      </div>
    </div>
    ${hint === undefined ? nothing : html`<p id="hint">${hint}</p>`} ${readingView(app, failure)}
    ${recommendation === undefined ? nothing : html`<p>${texts.isRecommendation} <button id="waive" class="link" @click=${() => app.setWaived(recommendation, true)}>${texts.waive}</button></p>`}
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
function eventsView({ texts }: App, { events = [] }: PageFailure): Optional {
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

function printedView({ texts, result }: App): Optional {
  if (result === undefined || result.printed === '') return nothing;
  return html`<h3>${texts.printed}</h3>
    <pre id="printed" tabindex="0">${result.printed}</pre>`;
}

function waivedView(app: App): Optional {
  const { texts } = app;
  const { waived } = app.progress;
  if (waived.length === 0) return nothing;
  const item = (name: string): TemplateResult =>
    html`<li>
      ${name} <button class="link" @click=${() => app.setWaived(name, false)}>${texts.requireAgain}</button>
    </li>`;
  return html`<div id="waived">
    <h3>${texts.waivedTitle}</h3>
    <ul>
      ${waived.map(item)}
    </ul>
    <p class="soft">${texts.waivedHint}</p>
  </div>`;
}

/** Lists what the passed steps still need on a real machine. */
function leftOver({ progress: { passed }, texts }: App): Optional {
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
