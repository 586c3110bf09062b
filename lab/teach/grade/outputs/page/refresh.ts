/**
 * Auto-refresh. The grader keeps rewriting the page, so this script reloads it and restores the
 * scroll position, the focus and the expanded sections.
 */
import { find } from '../../../../support/page/elements.ts';

interface ViewState {
  readonly scrolled: number;
  readonly tableTop: number;
  readonly open: readonly string[];
  readonly focused: string | undefined;
  readonly caret: number | null;
}

const refreshIntervalMs = 5_000;

/** Reloads the page periodically, but not while it is hidden or the user is interacting with it. */
export function refreshWhile(isWanted: () => boolean): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const refresh = (): void => {
    if (document.hidden || !isWanted() || getSelection()?.isCollapsed === false) {
      wait();
      return;
    }
    history.scrollRestoration = 'manual';
    history.replaceState(viewState(), '');
    location.reload();
  };
  const wait = (): void => {
    clearTimeout(timer);
    timer = setTimeout(refresh, refreshIntervalMs);
  };
  for (const use of ['keydown', 'pointerdown', 'scroll']) addEventListener(use, wait, { passive: true });
  wait();
}

function viewState(): ViewState {
  const focused = document.activeElement;
  return {
    scrolled: scrollY,
    tableTop: tableTop(),
    open: [...document.querySelectorAll('details[open]')].map(({ id }) => id),
    focused: focused?.matches(':focus-visible') ? keyOf(focused) : undefined,
    caret: focused instanceof HTMLInputElement ? focused.selectionStart : null,
  };
}

/**
 * Restores the view state after an auto-refresh. On any other load the browser restores the scroll position.
 */
export function restoreViewState(): void {
  if (history.state === null) return;
  const { scrolled, tableTop: topBefore, open, focused, caret } = history.state as ViewState;
  history.replaceState(null, '');
  for (const id of open) document.getElementById(id)?.setAttribute('open', '');
  // Sections above the table grow or disappear, so scroll relative to the table to keep its rows in place.
  scrollTo(scrollX, topBefore < 0 ? scrollY + tableTop() - topBefore : scrolled);
  addEventListener('load', () => setTimeout(() => (history.scrollRestoration = 'auto')));
  if (focused === undefined) return;
  const found = [...document.querySelectorAll<HTMLElement>('a, button, input, select, summary')].find(
    (element) => keyOf(element) === focused,
  );
  found?.focus({ preventScroll: true });
  if (caret !== null && found instanceof HTMLInputElement) found.setSelectionRange(caret, caret);
}

function tableTop(): number {
  return find('table', HTMLTableElement).getBoundingClientRect().top;
}

function keyOf(element: Element): string | undefined {
  return element.id || (element.getAttribute('href') ?? element.parentElement?.id);
}
