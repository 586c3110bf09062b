/**
 * The overview strip below the timeline. It shows the whole run, and dragging over it selects the visible
 * range.
 */
import { gutter } from './layout.ts';
import { createPainter } from './painter.ts';
import { rateScale } from './rate-scale.ts';
import type { Colours } from './theme.ts';
import type { Timeline } from './timeline.ts';

const height = 30;

export function createOverview(canvas: HTMLCanvasElement, { data, index, view, state }: Timeline) {
  const { operations } = data;
  const painter = createPainter(canvas, { height }, { from: 0, to: view.whole });
  const { context, x, plotWidth } = painter;
  const us = (position: number): number => Math.min(view.whole, Math.max(0, painter.us(position)));

  function draw(colours: Colours): void {
    painter.clear();
    context.fillStyle = colours.text;
    context.fillText('overview', 10, height / 2);
    context.fillStyle = colours.phase;
    context.fillRect(gutter, 0, plotWidth(), height);
    const buckets = Math.max(1, Math.floor(plotWidth() / 2));
    const counts = index.endsIn(0, 0, view.whole, buckets);
    const most = rateScale([...counts], { from: 0, to: view.whole }, data.phases);
    context.fillStyle = colours.ok;
    counts.forEach((count, at) => {
      const tall = Math.min(1, count / most) * (height - 9);
      context.fillRect(gutter + at * 2, height - tall, 2, tall);
    });
    context.fillStyle = colours.fault;
    for (const { times } of data.faults)
      context.fillRect(x(times[1]), 2, Math.max(2, x(times[2]) - x(times[1])), 5);
    context.fillStyle = colours.mark;
    for (const at of state.highlighted) context.fillRect(x(operations.from[at] ?? 0) - 1, 0, 3, height);
    context.fillStyle = colours.shade;
    context.fillRect(gutter, 0, x(view.from) - gutter, height);
    context.fillRect(x(view.to), 0, x(view.whole) - x(view.to), height);
    context.strokeStyle = colours.soft;
    context.strokeRect(x(view.from) + 0.5, 0.5, Math.max(2, x(view.to) - x(view.from) - 1), height - 1);
  }

  canvas.addEventListener('pointerdown', (down) => {
    const box = canvas.getBoundingClientRect();
    const start = us(down.clientX - box.left);
    canvas.setPointerCapture(down.pointerId);
    let moved = false;
    const move = (event: PointerEvent): void => {
      const now = us(event.clientX - box.left);
      moved ||= Math.abs(event.clientX - down.clientX) > 4;
      if (moved) view.show(Math.min(start, now), Math.max(start, now));
    };
    const up = (): void => {
      canvas.removeEventListener('pointermove', move);
      canvas.removeEventListener('pointerup', up);
      // A click centres the timeline on that time without zooming.
      if (!moved) view.show(start - (view.to - view.from) / 2, start + (view.to - view.from) / 2);
    };
    canvas.addEventListener('pointermove', move);
    canvas.addEventListener('pointerup', up);
  });

  return { resize: () => painter.resize(), draw };
}
