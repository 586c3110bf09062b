/** Starts the step-by-step views of a page, and sends each key to one of them. */
import { closestTo } from '../../../../support/page/elements.ts';
import type { ViewData } from '../../view-data.ts';
import { unpackedJson } from '../unpack.ts';
import { controlOfKey } from './controls.ts';
import { Viewer } from './viewer.ts';

export async function startViewers(): Promise<void> {
  const roots = [...document.querySelectorAll<HTMLElement>('[data-view]')];
  const data = await Promise.all(roots.map(({ dataset }) => unpackedJson(dataset.view ?? '')));
  const viewers = roots.map((root, at) => new Viewer(root, `view-${at}`, data[at] as ViewData));
  document.addEventListener('keydown', (event) => {
    const control = controlOfKey(event);
    const visible = viewers
      .filter((each) => visibleHeight(each) > 0)
      .toSorted((a, b) => visibleHeight(b) - visibleHeight(a));
    const focused = visible.find(({ root }) => root.contains(document.activeElement));
    if (
      control === undefined ||
      (focused === undefined && closestTo(event, 'canvas, input, select, [tabindex="0"]') !== null)
    )
      return;
    // Up and down still scroll a long report, and the panes that have no lines.
    const scrolls =
      focused === undefined
        ? document.querySelector('main > .story:only-child') === null
        : closestTo(event, '[data-pane=nodes]:focus, [data-pane=details]:focus') !== null;
    if (control.endsWith('Line') && scrolls) return;
    if ((focused ?? visible[0])?.run(control, event.shiftKey) === true) event.preventDefault();
  });
}

function visibleHeight({ root }: Viewer): number {
  const { top, bottom } = root.getBoundingClientRect();
  return Math.min(bottom, innerHeight) - Math.max(top, 0);
}
