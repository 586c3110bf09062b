/**
 * Wraps the timeline's canvas: converts between times and pixels, and draws the shapes that all tracks use.
 */
import { gutter } from './layout.mjs';

const font = '11px ui-sans-serif, system-ui, sans-serif';
const rightMargin = 12;

export function createPainter(canvas, layout, view) {
  const context = canvas.getContext('2d');
  let width = 0;
  const plotWidth = () => Math.max(1, width - gutter - rightMargin);

  return {
    context,
    get right() {
      return width - rightMargin;
    },
    plotWidth,
    x: (us) => gutter + ((us - view.from) / (view.to - view.from)) * plotWidth(),
    us: (position) => view.from + ((position - gutter) / plotWidth()) * (view.to - view.from),
    usPerPixel: () => (view.to - view.from) / plotWidth(),
    isVisible: (from, to) => to >= view.from && from <= view.to,
    /** Returns the left and right pixel of a time interval, clipped to the plot area. */
    extent(from, to) {
      return [Math.max(gutter, this.x(from)), Math.min(this.right, this.x(to))];
    },
    /** Draws `text` if it fits between `left` and `right`, otherwise `shorter` if that fits. */
    label(text, left, right, y, shorter) {
      for (const candidate of [text, shorter])
        if (candidate !== undefined && context.measureText(candidate).width <= right - left - 7) {
          context.fillText(candidate, left + 4, y);
          return;
        }
    },
    line(left, top, right, bottom) {
      context.beginPath();
      context.moveTo(left, top);
      context.lineTo(right, bottom);
      context.stroke();
    },
    roundRect(left, top, wide, tall, radius) {
      context.beginPath();
      context.roundRect(left, top, wide, tall, Math.min(radius, wide / 2));
      context.fill();
    },
    /** Resizes the canvas to its parent's width, at the device's pixel ratio. */
    resize() {
      const ratio = window.devicePixelRatio || 1;
      width = canvas.parentElement.clientWidth;
      canvas.style.height = `${layout.height}px`;
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(layout.height * ratio);
      context.setTransform(ratio, 0, 0, ratio, 0, 0);
    },
    clear() {
      context.clearRect(0, 0, width, layout.height);
      context.font = font;
      context.textBaseline = 'middle';
      context.textAlign = 'left';
    },
  };
}
