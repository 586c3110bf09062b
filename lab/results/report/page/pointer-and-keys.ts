/** Pans and zooms the timeline with the pointer and the keyboard, and shows the tooltip. */
import type { Painter } from './painter.ts';
import type { View } from './view.ts';

interface PointerOptions {
  readonly canvas: HTMLCanvasElement;
  readonly tip: HTMLElement;
  readonly painter: Painter;
  readonly view: View;
  readonly describe: (x: number, y: number) => readonly string[] | undefined;
  readonly onPoint: (x: number) => void;
}

const zoomStep = 0.6;

/**
 * Handles dragging, hovering and the mouse wheel on the timeline. `onPoint` is called with the pointer's x
 * coordinate, and `describe` returns the tooltip text for a point.
 */
export function watchPointer({ canvas, tip, painter, view, describe, onPoint }: PointerOptions): void {
  let drag: { at: number; moved: boolean } | undefined;
  canvas.addEventListener('pointerdown', (event) => {
    drag = { at: event.clientX, moved: false };
    canvas.setPointerCapture(event.pointerId);
    canvas.focus({ preventScroll: true });
  });
  canvas.addEventListener('pointermove', (event) => {
    if (drag !== undefined) {
      const by = event.clientX - drag.at;
      drag.moved ||= Math.abs(by) > 3;
      if (!drag.moved) return;
      drag.at = event.clientX;
      view.pan(-by * painter.usPerPixel());
      tip.hidden = true;
      return;
    }
    onPoint(event.offsetX);
    showTip(tip, describe(event.offsetX, event.offsetY), event);
  });
  canvas.addEventListener('pointerup', (event) => {
    // Touch screens have no hover, so a tap moves the cursor.
    if (drag?.moved === false) onPoint(event.offsetX);
    drag = undefined;
  });
  canvas.addEventListener('pointercancel', () => (drag = undefined));
  canvas.addEventListener('pointerleave', () => (tip.hidden = true));
  canvas.addEventListener('dblclick', (event) =>
    view.zoom(painter.us(event.offsetX), event.shiftKey ? 1 / zoomStep ** 3 : zoomStep ** 3),
  );
  canvas.addEventListener(
    'wheel',
    (event) => {
      // Without a modifier key, the vertical wheel is not handled here, so that it still scrolls the page.
      if (event.ctrlKey || event.metaKey) {
        event.preventDefault();
        view.zoom(painter.us(event.offsetX), Math.exp(Math.max(-80, Math.min(80, event.deltaY)) / 160));
      } else if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
        event.preventDefault();
        view.pan((event.shiftKey && event.deltaX === 0 ? event.deltaY : event.deltaX) * painter.usPerPixel());
      }
    },
    { passive: false },
  );
}

/** Handles the keyboard shortcuts. `moveCursor` receives a distance in microseconds. */
export function watchKeys(canvas: HTMLCanvasElement, view: View, moveCursor: (byUs: number) => void) {
  const middle = () => (view.from + view.to) / 2;
  const actions = {
    '+': () => view.zoom(middle(), zoomStep),
    '=': () => view.zoom(middle(), zoomStep),
    '-': () => view.zoom(middle(), 1 / zoomStep),
    0: () => view.show(0, view.whole),
    ArrowLeft: () => view.pan((view.from - view.to) / 5),
    ArrowRight: () => view.pan((view.to - view.from) / 5),
    'Shift+ArrowLeft': () => moveCursor((view.from - view.to) / 100),
    'Shift+ArrowRight': () => moveCursor((view.to - view.from) / 100),
  };
  const byKey = new Map(Object.entries(actions));
  canvas.addEventListener('keydown', (event) => {
    const isArrow = event.key.startsWith('Arrow');
    const action = byKey.get(event.shiftKey && isArrow ? `Shift+${event.key}` : event.key);
    if (action === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    action();
  });
  return { in: actions['+'], out: actions['-'], all: actions[0] };
}

/** Shows the tooltip next to the pointer. The lines are inserted as text, never as HTML. */
function showTip(
  tip: HTMLElement,
  lines: readonly string[] | undefined,
  { clientX: left, clientY: top }: PointerEvent,
): void {
  tip.hidden = lines === undefined;
  if (lines === undefined) return;
  tip.replaceChildren();
  for (const [at, line] of lines.entries())
    tip.appendChild(document.createElement(at === 0 ? 'strong' : 'div')).textContent = line;
  const { offsetWidth: wide, offsetHeight: tall } = tip;
  tip.style.left = `${Math.min(left + 14, window.innerWidth - wide - 8)}px`;
  tip.style.top = `${top + 18 + tall > window.innerHeight ? top - tall - 10 : top + 18}px`;
}
