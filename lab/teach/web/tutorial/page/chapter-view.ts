/** The left pane: a section of the chapters, or the guide to the language. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { languages } from '../../runtime/languages.ts';
import type { Section } from '../content.ts';
import { hasCode } from '../task-section.ts';
import { listing, snippet } from '../listing.ts';
import type { App } from './app.ts';
import { copySnippet, downloadOffer, solutionView, startButtons } from './task-help.ts';

/** A link to a section. It also works if that is the current one, and hidden behind the guide or the viewer. */
export function sectionLink(app: App, id: string, text: string, style = ''): TemplateResult {
  const open = (): void => {
    app.read(id);
    document.querySelector<HTMLElement>('#chapter-text')?.focus();
  };
  return html`<a class=${style} href="#${id}" @click=${open}>${text}</a>`;
}

export function chapterView(app: App): TemplateResult {
  const { texts, section, showsGuide, work } = app;
  const tab = (isGuide: boolean, text: string): TemplateResult =>
    html`<button
      class="tab"
      aria-pressed=${showsGuide === isGuide}
      @click=${() => app.update({ showsGuide: isGuide })}
    >
      ${text}
    </button>`;
  const isNew = app.progress.task === app.content.steps[0]?.substeps[0];
  const runNode = ({ target }: MouseEvent): void => {
    if ((target as Element).matches('button.run')) app.openPlayground();
  };
  return html`<section
    id="chapter"
    class="pane"
    data-language=${work.language}
    aria-label=${texts.chapter}
    @click=${copySnippet}
  >
    <div class="bar">
      ${tab(false, texts.chapter)}${tab(true, texts.guide(languages[work.language].name))}
    </div>
    ${keyed(
      section.id,
      html`<article id="chapter-text" class="text" tabindex="0" ?hidden=${showsGuide} @click=${runNode}>
        ${arrivalNote(app)}
        <h2>${section.title}</h2>
        ${isNew && section === app.sections[0] ? welcome(app) : nothing}
        ${section.kind === 'ending' ? downloadOffer(app, section.lab) : nothing} ${unsafeHTML(section.html)}
        ${solutionView(app)} ${startButtons(app)} ${neighbours(app)}
      </article>`,
    )}
    <article id="guide" class="text" lang="en" tabindex="0" ?hidden=${!showsGuide} @click=${openFile}>
      <h2>${texts.guide(languages[work.language].name)}</h2>
      <p class="hint">${texts.guideHint}</p>
      ${unsafeHTML(app.content.starters[work.language].guide)}
    </article>
  </section>`;
}

/** The code of the first substep. */
const firstLines = {
  typescript: "    this.currentTerm += 1;\n    this.role = 'candidate';",
  python: '        self.current_term += 1\n        self.role = "candidate"',
};

/** Says why the page has turned to this section, and links to the explanations that it has passed over. */
function arrivalNote(app: App): TemplateResult | typeof nothing {
  const { sections, section, texts } = app;
  const { arrival } = app.reading;
  const at = sections.indexOf(section);
  const previous = sections[at - 1];
  if (arrival === undefined || previous === undefined) return nothing;
  if (section.kind === 'step' && !hasCode(sections, at))
    return html`<p class="hint">${texts.stepRemains}</p>`;
  const id = section.kind === 'substep' ? previous.id : (app.progress.stepOf(previous.id)?.id ?? '');
  const from = sections.findIndex((each) => each.id === arrival.from);
  const unread = sections.filter(
    ({ lab }, each) => each >= from && each < at && lab === section.lab && !hasCode(sections, each),
  );
  return html`<div id="arrival">
    ${passedCard(app, id, sectionLink(app, previous.id, texts.backToText))} ${unsafeHTML(previous.outcome)}
    ${unread.length === 0 ? nothing : html`<p>${texts.background}${unread.map((each) => html`<br />${sectionLink(app, each.id, each.title)}`)}</p>`}
  </div>`;
}

/** Says that a step or a substep has passed. */
export function passedCard(app: App, id: string, link: TemplateResult): TemplateResult {
  const { texts } = app;
  const step = app.progress.stepOf(id);
  const waived = app.progress.waived.filter((name) => step?.cases.includes(name) === true);
  return html`<div class="card ${waived.length === 0 ? 'pass' : 'undecided'}">
    <b
      >${waived.length === 0 ? `✓ ${texts.passes(id, id !== step?.id)}` : texts.passesExcept(id, waived.join(', '))}</b
    >
    ${link}
  </div>`;
}

function welcome({ texts, work, locale }: App): TemplateResult {
  const code = snippet(languages[work.language].name, listing(firstLines[work.language]), locale);
  return html`<div class="hint" id="welcome">
    <b>${texts.firstTask}</b> ${unsafeHTML(code.text)}
    <p>${texts.afterFirstTask}</p>
  </div>`;
}

function neighbours(app: App): TemplateResult {
  const at = app.sections.indexOf(app.section);
  const link = (section: Section | undefined, text: (title: string) => string, style: string) =>
    section === undefined ? html`<span></span>` : sectionLink(app, section.id, text(section.title), style);
  return html`<p class="neighbours">
    ${link(app.sections[at - 1], () => `← ${app.texts.back}`, 'button')}
    ${link(app.sections[at + 1], (title) => `${title} →`, 'button primary')}
  </p>`;
}

/** The guide's links to the files of the plumbing lead to their text below it. */
function openFile(event: MouseEvent): void {
  const href = (event.target as Element).closest('a')?.getAttribute('href') ?? '';
  const file = href.startsWith('#') ? document.getElementById(href.slice(1)) : null;
  if (!(file instanceof HTMLDetailsElement)) return;
  event.preventDefault();
  file.open = true;
  file.querySelector('summary')?.focus();
  file.scrollIntoView();
}
