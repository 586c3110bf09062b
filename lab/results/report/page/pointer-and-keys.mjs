/** Moves the timeline by pointer and keyboard, and shows a box beside the pointer. */

const zoomStep = 0.6;

/** Calls `onPoint` with the place of the pointer; `describe` returns lines about that place. */
export function watchPointer({ canvas, tip, pen, view, describe, onPoint }) {
  let drag;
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
      view.pan(-by * pen.usPerPixel());
      tip.hidden = true;
      return;
    }
    onPoint(event.offsetX);
    showTip(tip, describe(event.offsetX, event.offsetY), event);
  });
  canvas.addEventListener('pointerup', (event) => {
    // A finger has no other way to point than to tap.
    if (drag?.moved === false) onPoint(event.offsetX);
    drag = undefined;
  });
  canvas.addEventListener('pointercancel', () => (drag = undefined));
  canvas.addEventListener('pointerleave', () => (tip.hidden = true));
  canvas.addEventListener('dblclick', (event) =>
    view.zoom(pen.us(event.offsetX), event.shiftKey ? 1 / zoomStep ** 3 : zoomStep ** 3),
  );
  canvas.addEventListener(
    'wheel',
    (event) => {
      // A bare wheel goes on scrolling the page, except sideways.
      if (event.ctrlKey || event.metaKey) {
        event.preventDefault();
        view.zoom(pen.us(event.offsetX), Math.exp(Math.max(-80, Math.min(80, event.deltaY)) / 160));
      } else if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
        event.preventDefault();
        view.pan((event.shiftKey && event.deltaX === 0 ? event.deltaY : event.deltaX) * pen.usPerPixel());
      }
    },
    { passive: false },
  );
}

/** Calls `moveCursor` with the distance in microseconds. */
export function watchKeys(canvas, view, moveCursor) {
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
  canvas.addEventListener('keydown', (event) => {
    const isArrow = event.key.startsWith('Arrow');
    const action = actions[event.shiftKey && isArrow ? `Shift+${event.key}` : event.key];
    if (action === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    action();
  });
  return { in: actions['+'], out: actions['-'], all: actions[0] };
}

/** A small box beside the pointer; its lines are text, never markup. */
function showTip(tip, lines, { clientX: left, clientY: top }) {
  tip.hidden = lines === undefined;
  if (tip.hidden) return;
  tip.replaceChildren();
  for (const [at, line] of lines.entries())
    tip.appendChild(document.createElement(at === 0 ? 'strong' : 'div')).textContent = line;
  const { offsetWidth: wide, offsetHeight: tall } = tip;
  tip.style.left = `${Math.min(left + 14, window.innerWidth - wide - 8)}px`;
  tip.style.top = `${top + 18 + tall > window.innerHeight ? top - tall - 10 : top + 18}px`;
}
