/** The frame of the step-by-step view. It takes the focus when it opens, and returns it when it closes. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import type { App } from './app.ts';
import { statusText } from './result-view.ts';
import { isObject } from './storage.ts';

const frame = (): HTMLIFrameElement | null => document.querySelector('#viewer iframe');

/** What had the focus before the view opened. */
let opener: Element | null = null;

export function viewerPane(app: App, page: string): TemplateResult {
  const { texts, locale, result } = app;
  const close = (): void => app.update({ viewer: undefined });
  const onKey = ({ key, defaultPrevented }: KeyboardEvent): void => {
    if (key === 'Escape' && !defaultPrevented) close();
  };
  const onLoad = (): void => {
    const view = frame()?.contentWindow;
    view?.addEventListener('keydown', onKey);
    if (document.activeElement?.id === 'viewer') view?.focus();
  };
  const source = page.replace('<html', `<html data-embedded data-language="${locale}"`);
  const isCurrent = result?.failure?.viewer === page;
  // A new frame for each page, because navigating one would add to the browser's history.
  return html`<section id="viewer" class="pane" tabindex="-1" aria-label=${texts.viewer} @keydown=${onKey}>
    <div class="bar">
      <button id="close-viewer" aria-keyshortcuts="Escape" @click=${close}>
        ← ${texts.closeViewer} <span class="soft">Esc</span>
      </button>
      <span class="soft status">${statusText(app)}</span>
    </div>
    ${isCurrent ? nothing : html`<p class="notice fail">${result?.failure?.headline}</p>`}
    ${keyed(source, html`<iframe class=${isCurrent ? '' : 'stale'} title=${texts.viewer} .srcdoc=${source} @load=${onLoad}></iframe>`)}
  </section>`;
}

/** Calls `draw`, and moves the focus if that has opened, replaced or closed the view. */
export function drawWithFocus(app: App, draw: () => void): void {
  const [before, focused] = [frame(), document.activeElement];
  draw();
  const after = frame();
  if (before === null) opener = focused;
  if (after === before || (before !== null && focused?.isConnected === true)) return;
  // The pane keeps the focus until its frame has loaded, so that Esc works at once.
  if (after !== null) after.parentElement?.focus();
  else {
    if (opener instanceof HTMLElement && !app.editor.element.contains(opener)) opener.focus();
    if (document.activeElement === document.body) app.editor.focus();
  }
}

/** The view posts `{ raftLab: 'edit', line }` to go to a line in the editor. */
export function onViewerMessage(app: App, { source, data }: MessageEvent<unknown>): void {
  if (source !== frame()?.contentWindow || !isObject(data) || data.raftLab !== 'edit') return;
  if (typeof data.line !== 'number' || !Number.isInteger(data.line)) return;
  // Only a wide window has room for both.
  if (app.editor.element.offsetParent === null) app.update({ viewer: undefined });
  app.editor.goTo(data.line);
}
