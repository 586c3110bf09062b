/** Connects one view's session to its elements. */
import { markup, type Markup } from '../../../../support/escape.ts';
import { closestTo, find } from '../../../../support/page/elements.ts';
import type { ViewData } from '../../view-data.ts';
import { pageLanguage, translate } from '../language.ts';
import { codePane } from './code-pane.ts';
import { actionOf, controlsOf, type Control } from './controls.ts';
import { titleOf } from './describe-event.ts';
import { detailsPane } from './details-pane.ts';
import { eventsPane, timeOfRow } from './events-pane.ts';
import { frameOf, type PaneName } from './frame.ts';
import { nodesPane } from './nodes-pane.ts';
import type { PaneContext } from './pane.ts';
import { Session } from './session.ts';
import { allTexts } from './texts.ts';

const panes: Readonly<Record<PaneName, (context: PaneContext) => Markup>> = {
  events: eventsPane,
  code: codePane,
  details: detailsPane,
  nodes: nodesPane,
};

export class Viewer {
  readonly root: HTMLElement;
  readonly #context: PaneContext;
  readonly #actions = new Map<string, () => void>();

  constructor(root: HTMLElement, id: string, data: ViewData) {
    const [session, language] = [new Session(data), pageLanguage()];
    const on = (key: string, action: () => void): Markup => {
      this.#actions.set(key, action);
      return markup`data-on="${key}"`;
    };
    this.root = root;
    this.#context = { session, id, language, texts: allTexts[language], on };
    root.lang = language;
    root.innerHTML = frameOf(session, allTexts[language]).text;
    root.addEventListener('click', (event) => this.#click(event));
    root.addEventListener('change', ({ target }) => {
      const { name, checked } = target as HTMLInputElement;
      session[name === 'routine' ? 'showsRoutine' : 'showsWholeFile'] = checked;
      this.#render(true);
    });
    this.#render(true);
  }

  /** @returns whether the view has this control */
  run(control: Control, hasShift: boolean): boolean {
    const { session } = this.#context;
    if (!controlsOf(session).includes(control)) return false;
    actionOf(session, control, hasShift)?.();
    this.#render(true);
    return true;
  }

  #click(event: MouseEvent): void {
    const target = closestTo(event, '[data-do], [data-on]');
    if (target?.dataset.do !== undefined) this.run(target.dataset.do as Control, event.shiftKey);
    const action = this.#actions.get(target?.dataset.on ?? '');
    // Rendering would discard the code that the reader has just selected to copy.
    const isCopying = closestTo(event, '.listing') !== null && getSelection()?.isCollapsed === false;
    if (action === undefined || isCopying) return;
    const { session } = this.#context;
    const { place, showsWholeFile } = session;
    action();
    this.#render(session.place !== place || session.showsWholeFile !== showsWholeFile);
  }

  #render(scrolls: boolean): void {
    const { session, id } = this.#context;
    this.#actions.clear();
    find('.sentence', HTMLElement, this.root).innerHTML = sentenceOf(this.#context).text;
    const shown = this.root.querySelectorAll<HTMLElement>('[data-pane]');
    for (const pane of shown) replaceContent(pane, panes[pane.dataset.pane as PaneName](this.#context));
    // The width of a pane depends on the content of the others.
    if (scrolls) shown.forEach(scrollToSelection);
    find('[role=listbox]', HTMLElement, this.root).setAttribute(
      'aria-activedescendant',
      `${id}-${session.place.row}`,
    );
    // A button with `disabled` would lose the focus.
    for (const button of this.root.querySelectorAll<HTMLElement>('[data-do]'))
      button.ariaDisabled = String(actionOf(session, button.dataset.do as Control) === undefined);
    for (const box of this.root.querySelectorAll<HTMLInputElement>('[name=wholeFile]'))
      box.checked = session.showsWholeFile;
  }
}

function sentenceOf({ session: { row, place }, texts, language }: PaneContext): Markup {
  if (place.isEarlier === true) return markup`<b>${texts.earlier}</b>`;
  const { event, captions } = row;
  const { position = -1, writeCount, at } = place;
  const title = event === undefined ? captions[0]?.sentence[language] : titleOf(event, texts);
  const lines = event?.lines ?? [];
  const progress = lines[position] && texts.afterLine(lines[position].line, position + 1, lines.length);
  const note = writeCount !== undefined && at === undefined ? texts.unknownLine : progress;
  return markup`<span class="soft">${timeOfRow(row)}</span> <b>${title ?? ''}</b> <span class="soft">${note ?? ''}</span>`;
}

/** Keeps the focus on the same button, or else in the pane. */
function replaceContent(pane: HTMLElement, content: Markup): void {
  const focused = pane.querySelector<HTMLElement>(':focus');
  pane.innerHTML = content.text;
  translate(pane);
  if (focused === null) return;
  const same = [...pane.querySelectorAll('button')].find(({ dataset }) => dataset.on === focused.dataset.on);
  (same ?? pane).focus({ preventScroll: true });
}

/** `scrollIntoView` would also scroll the page. */
function scrollToSelection(pane: HTMLElement): void {
  const marginPx = pane.dataset.pane === 'code' ? 50 : 24;
  const [outer, inner] = [
    pane.getBoundingClientRect(),
    pane.querySelector('.in-view')?.getBoundingClientRect(),
  ];
  if (inner === undefined) pane.scrollTop = pane.dataset.pane === 'nodes' ? pane.scrollTop : 0;
  else if (inner.top < outer.top + marginPx || inner.bottom > outer.bottom - marginPx)
    pane.scrollTop += inner.top - outer.top - Math.max(0, outer.height - inner.height) / 2;
}
