/**
 * Wraps the timeline's canvas: converts between times and pixels, and draws the shapes that all tracks use.
 */
import { gutter, type Layout } from './layout.ts';
import type { View } from './view.ts';

export type Painter = ReturnType<typeof createPainter>;

const font = '11px ui-sans-serif, system-ui, sans-serif';
const rightMargin = 12;

export function createPainter(
  canvas: HTMLCanvasElement,
  layout: Pick<Layout, 'height'>,
  view: Pick<View, 'from' | 'to'>,
) {
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('the browser cannot draw on a canvas');
  let width = 0;
  const plotWidth = () => Math.max(1, width - gutter - rightMargin);

  return {
    context,
    get right() {
      return width - rightMargin;
    },
    plotWidth,
    x: (us: number) => gutter + ((us - view.from) / (view.to - view.from)) * plotWidth(),
    us: (position: number) => view.from + ((position - gutter) / plotWidth()) * (view.to - view.from),
    usPerPixel: () => (view.to - view.from) / plotWidth(),
    isVisible: (from: number, to: number) => to >= view.from && from <= view.to,
    /** Returns the left and right pixel of a time interval, clipped to the plot area. */
    extent(from: number, to: number): [left: number, right: number] {
      return [Math.max(gutter, this.x(from)), Math.min(this.right, this.x(to))];
    },
    /** Draws the first of the texts that fits between `left` and `right`. */
    label(texts: readonly (string | undefined)[], left: number, right: number, y: number): void {
      const spare = (text: string): number => right - left - context.measureText(text).width;
      const text = texts.find((each) => each !== undefined && spare(each) >= 3);
      if (text !== undefined) context.fillText(text, left + Math.min(4, spare(text) / 2), y);
    },
    line(left: number, top: number, right: number, bottom: number): void {
      context.beginPath();
      context.moveTo(left, top);
      context.lineTo(right, bottom);
      context.stroke();
    },
    roundRect(left: number, top: number, wide: number, tall: number, radius: number): void {
      context.beginPath();
      context.roundRect(left, top, wide, tall, Math.min(radius, wide / 2));
      context.fill();
    },
    /** Resizes the canvas to its parent's width, at the device's pixel ratio. */
    resize(): void {
      const ratio = window.devicePixelRatio || 1;
      width = canvas.parentElement?.clientWidth ?? 0;
      canvas.style.height = `${layout.height}px`;
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(layout.height * ratio);
      context.setTransform(ratio, 0, 0, ratio, 0, 0);
    },
    clear(): void {
      context.clearRect(0, 0, width, layout.height);
      context.font = font;
      context.textBaseline = 'middle';
      context.textAlign = 'left';
    },
  };
}
