/** The left pane: a section of the chapters, or the guide to the language. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { languages } from '../../runtime/languages.ts';
import type { Section } from '../content.ts';
import type { App } from './app.ts';
import { downloadOffer, solutionView, startButtons } from './task-help.ts';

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
  const runNode = ({ target }: MouseEvent): void => {
    if ((target as Element).matches('button.run')) app.openPlayground();
  };
  return html`<section id="chapter" class="pane" data-language=${work.language} aria-label=${texts.chapter}>
    <div class="bar">
      ${tab(false, texts.chapter)}${tab(true, texts.guide(languages[work.language].name))}
    </div>
    ${keyed(
      section.id,
      html`<article id="chapter-text" class="text" tabindex="0" ?hidden=${showsGuide} @click=${runNode}>
        <h2>${section.title}</h2>
        ${section === app.sections[0] ? welcome(app) : nothing}
        ${section.kind === 'ending' ? downloadOffer(app, section.lab) : startButtons(app)}
        ${unsafeHTML(section.html)} ${solutionView(app)} ${neighbours(app)}
      </article>`,
    )}
    <article id="guide" class="text" lang="en" tabindex="0" ?hidden=${!showsGuide} @click=${openFile}>
      <h2>${texts.guide(languages[work.language].name)}</h2>
      <p class="hint">${texts.guideHint}</p>
      ${unsafeHTML(app.content.starters[work.language].guide)}
    </article>
  </section>`;
}

/** The code of the first part. */
const firstLines = {
  typescript: "this.currentTerm += 1;\nthis.role = 'candidate';",
  python: 'self.current_term += 1\nself.role = "candidate"',
};

function welcome({ texts, work }: App): TemplateResult {
  return html`<div class="hint" id="welcome">
    <b>${texts.firstTask}</b>
    <pre>${firstLines[work.language]}</pre>
    <p>${texts.afterFirstTask}</p>
    <ul>
      ${texts.welcome.map((item) => html`<li>${item}</li>`)}
    </ul>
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
