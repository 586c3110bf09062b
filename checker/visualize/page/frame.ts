/** Repaints the page at most once in each animation frame. */
let paint: (() => void) | undefined;
let isFramePending = false;

export function paintWith(painter: () => void): void {
  paint = painter;
}

/** Schedules a full repaint for the next frame. */
export function repaint(): void {
  if (isFramePending) return;
  isFramePending = true;
  requestAnimationFrame(() => {
    isFramePending = false;
    paint?.();
  });
}
