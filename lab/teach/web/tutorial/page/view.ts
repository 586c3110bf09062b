/** The frame of the page: the toolbar, the notices, the editor's pane, and the earlier versions. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { isLanguage, languages } from '../../runtime/languages.ts';
import type { App } from './app.ts';
import { divider } from './divider.ts';
import { download } from './files.ts';
import { chapterView } from './chapter-view.ts';
import { resultView } from './result-view.ts';
import { viewerPane } from './viewer-pane.ts';

const valueOf = ({ target }: Event): string => (target as HTMLSelectElement).value;
const versionsDialog = (): HTMLDialogElement | null => document.querySelector('dialog#versions');

/** @param cluster the pane of the live cluster, which draws itself */
export function view(app: App, cluster: HTMLElement): TemplateResult {
  const { texts, viewer, isResultCurrent, result } = app;
  return html`<main>
      ${notices(app)}
      <div class="panes ${viewer === undefined ? '' : 'with-viewer'}">
        ${chapterView(app)} ${divider('left', texts.chapterWidth, 31)} ${editorPane(app)}
        ${divider('right', texts.resultWidth, 29)}
        <div class="side">${cluster} ${resultView(app)}</div>
        ${viewer === undefined ? nothing : viewerPane(app, viewer)}
      </div>
      <p class="unseen" role="status">
        ${isResultCurrent ? (result?.failure?.headline ?? texts.completed) : ''}
      </p>
    </main>
    ${versions(app)}`;
}

export function toolbar(app: App): TemplateResult {
  const { texts, locale, sections, section, content } = app;
  const { passed } = app.progress;
  const labs = sections.filter(({ kind }) => kind === 'introduction');
  const option = ({ id, title, kind }: App['section']): TemplateResult =>
    html`<option value=${id} .selected=${id === section.id}>
      ${kind === 'substep' ? '\u2003' : ''}${app.progress.hasPassed(id) ? '✓ ' : ''}${kind === 'introduction' ? texts.introduction(title) : title}
    </option>`;
  const stateOf = (id: string): string =>
    app.regressed.includes(id)
      ? 'regressed'
      : app.progress.hasPassed(id)
        ? 'passed'
        : id === app.progress.currentStep?.id
          ? 'current'
          : '';
  const chooseSection = (event: Event): void => {
    location.hash = valueOf(event);
  };
  return html`
    <button class="skip" @click=${() => app.editor.focus()}>${texts.skipToEditor}</button>
    <h1>${texts.title}</h1>
    <select id="sections" aria-label=${texts.contents} @change=${chooseSection}>
      ${labs.map(({ lab, title }) => html`<optgroup label=${title}>${sections.filter((each) => each.lab === lab).map(option)}</optgroup>`)}
    </select>
    <span class="progress" aria-hidden="true"
      >${content.steps.map(({ id, lab }, at) => html`<i class="${stateOf(id)} ${content.steps[at - 1]?.lab === lab ? '' : 'first'}" title=${id}></i>`)}</span
    >
    <span id="count" class="soft">${texts.count(passed.length, content.steps.length)}</span>
    <span class="gap"></span>
    <button id="playground" title=${texts.playgroundHint} @click=${() => app.openPlayground()}>
      ▶ ${texts.playground}
    </button>
    <button id="download" title=${texts.downloadHint} @click=${() => download(app.work, content)}>
      ${texts.download}
    </button>
    <button
      id="locale"
      lang=${locale === 'en' ? 'zh' : 'en'}
      @click=${() => app.setLocale(locale === 'en' ? 'zh' : 'en')}
    >
      ${locale === 'en' ? '中文' : 'English'}
    </button>
    <a href=${content.urls.help[locale]} target="_blank">${texts.help}</a>
    <a href="licences.txt" target="_blank">${texts.licences}</a>
  `;
}

function notices(app: App): TemplateResult {
  const { texts, notice, storage } = app;
  return html`<div role="alert">
    ${storage.hasRefused ? html`<p id="refused" class="notice fail">${texts.refused} <button @click=${() => download(app.work, app.content)}>${texts.download}</button></p>` : nothing}
    ${
      notice === undefined
        ? nothing
        : html`<p id="notice" class="notice undecided" data-notice=${notice}>
            ${texts.notices[notice]}
            ${notice === 'unreadable' ? nothing : html`<button @click=${() => versionsDialog()?.showModal()}>${texts.versions}</button>`}
            <button @click=${() => app.update({ notice: undefined })}>${texts.close}</button>
          </p>`
    }
  </div>`;
}

function editorPane(app: App): TemplateResult {
  const { texts, work } = app;
  const chooseLanguage = (event: Event): void => {
    const language = valueOf(event);
    if (isLanguage(language)) app.setLanguage(language);
  };
  const load = async ({ target }: Event): Promise<void> => {
    const input = target as HTMLInputElement;
    for (const file of input.files ?? []) await app.load(file);
    input.value = '';
  };
  const toggle = ({ target }: Event): void => app.setChecksWhileTyping((target as HTMLInputElement).checked);
  return html`<section id="editor" class="pane" aria-label=${texts.editor}>
    <div class="bar">
      <select id="language" aria-label=${texts.language} @change=${chooseLanguage}>
        ${Object.entries(languages).map(([id, { name }]) => html`<option value=${id} .selected=${id === work.language}>${name}</option>`)}
      </select>
      <button id="load" @click=${() => document.querySelector<HTMLElement>('#file')?.click()}>
        ${texts.load}
      </button>
      <input id="file" type="file" accept=".ts,.py,.zip" hidden @change=${load} />
      <button id="reset" @click=${() => app.reset()}>${texts.reset}</button>
      <button id="open-versions" @click=${() => versionsDialog()?.showModal()}>${texts.versions}</button>
      <span class="gap"></span>
      <button
        id="check"
        class="primary"
        aria-keyshortcuts="Control+Enter Meta+Enter"
        @click=${() => app.check(true)}
      >
        ${texts.check}
      </button>
    </div>
    ${app.editor.element}
    <div class="bar foot soft">
      <span id="editor-keys">${texts.keys(navigator.userAgent.includes('Mac') ? '⌘' : 'Ctrl')}</span>
      <span class="gap"></span>
      <label
        ><input id="while-typing" type="checkbox" .checked=${app.checksWhileTyping} @change=${toggle} />
        ${texts.whileTyping}</label
      >
    </div>
  </section>`;
}

function versions(app: App): TemplateResult {
  const { texts, locale, work } = app;
  const all = work.versions;
  const item = (version: (typeof all)[number]): TemplateResult => {
    const restore = (): void => {
      versionsDialog()?.close();
      app.restore(version);
    };
    return html`<li>
      <details>
        <summary>${new Date(version.atMs).toLocaleString(locale)}: ${texts.reasons[version.reason]}</summary>
        <pre tabindex="0">${version.source}</pre>
      </details>
      <button class="restore" @click=${restore}>${texts.restore}</button>
    </li>`;
  };
  return html`<dialog id="versions" aria-label=${texts.versions}>
    <h2>${texts.versions}</h2>
    <p class="soft">${texts.versionsHint}</p>
    <ul>
      ${all.length === 0 ? html`<li>${texts.noVersions}</li>` : all.map(item)}
    </ul>
    <button @click=${() => versionsDialog()?.close()}>${texts.close}</button>
  </dialog>`;
}
