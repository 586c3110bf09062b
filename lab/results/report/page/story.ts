import { closestTo, find } from '../../../support/page/elements.ts';

/** Lets the user page through the step-by-step views of a page, with buttons or the arrow keys. */
export function watchStories(): void {
  const stories = [...document.querySelectorAll('.story:has([data-picture])')];
  const moves = new Map(stories.map((story) => [story, watchStory(story)]));
  document.addEventListener('keydown', (event) => {
    const isTaken = closestTo(event, 'canvas, input, select, [tabindex="0"]') !== null;
    if (isTaken || event.ctrlKey || event.altKey || event.metaKey || event.shiftKey) return;
    if (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft') return;
    // The keys move the view that fills most of the window.
    const [story] = stories.toSorted((a, b) => visibleHeight(b) - visibleHeight(a));
    if (story === undefined) return;
    event.preventDefault();
    moves.get(story)?.(event.key === 'ArrowRight' ? 1 : -1);
  });
}

function visibleHeight(element: Element): number {
  const { top, bottom } = element.getBoundingClientRect();
  return Math.min(bottom, innerHeight) - Math.max(top, 0);
}

/** Returns a function that moves the view by a number of steps. */
function watchStory(story: Element): (by: number) => void {
  const pictures = [...story.querySelectorAll<HTMLElement>('[data-picture]')];
  const messages = [...story.querySelectorAll<HTMLElement>('[data-messages]')];
  const buttons = [...story.querySelectorAll<HTMLElement>('[data-to]')];
  const strip = find('.steps', HTMLElement, story);
  const forward = find('.forward', HTMLElement, story);
  const nextLabel = find(':scope > :first-child', HTMLElement, forward);
  const restartLabel = find(':scope > :nth-child(2)', HTMLElement, forward);
  let now = pictures.findIndex((picture) => !picture.hidden);
  const show = (at: number): void => {
    now = (at + pictures.length) % pictures.length;
    for (const parts of [pictures, messages])
      for (const [position, part] of parts.entries()) part.hidden = position !== now;
    for (const [position, button] of buttons.entries()) button.ariaCurrent = position === now ? 'step' : null;
    nextLabel.hidden = now === pictures.length - 1;
    restartLabel.hidden = !nextLabel.hidden;
    // `scrollIntoView` would also scroll the page.
    const { offsetLeft = 0, offsetWidth = 0 } = buttons[now] ?? {};
    const least = offsetLeft + 2 * offsetWidth - strip.clientWidth;
    strip.scrollLeft = Math.max(least, Math.min(strip.scrollLeft, offsetLeft - offsetWidth));
  };
  for (const [at, button] of buttons.entries()) button.addEventListener('click', () => show(at));
  forward.addEventListener('click', () => show(now + 1));
  find('.back', HTMLElement, story).addEventListener('click', () => show(now - 1));
  show(now);
  return (by) => show(now + by);
}

/** Swaps in the Chinese texts if the browser prefers Chinese, or the page around this one has chosen it. */
export function translatePage(): void {
  if (!(document.documentElement.dataset.language ?? navigator.language).startsWith('zh')) return;
  for (const element of document.querySelectorAll<HTMLElement>('[data-zh]')) {
    if (element.textContent === element.dataset.zh) continue;
    element.textContent = element.dataset.zh ?? '';
    element.lang = 'zh';
  }
}
