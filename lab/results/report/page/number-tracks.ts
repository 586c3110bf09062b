/** The middle tracks of the timeline: throughput and latency. */
import { gutter } from './layout.ts';
import { createRaster, pixelColour } from './raster.ts';
import { rateScale } from './rate-scale.ts';
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

const bucketPx = 4;
/** Up to this many operations get bold dots at every zoom level. */
const sparseMax = 2_000;
/** The range of the latency axis, in microseconds. */
const latencyUs = [500, 5_000_000] as const;
const [leastLog, mostLog] = [Math.log10(latencyUs[0]), Math.log10(latencyUs[1])];

/** Maps a latency to a height between 0 and 1, on a logarithmic scale. */
function latencyShare(us: number): number {
  return Math.min(1, (Math.log10(Math.max(us, latencyUs[0])) - leastLog) / (mostLog - leastLog));
}

export function numberTracks({ painter, data, layout, index, view, isFaint }: Timeline): DrawTrack[] {
  const { context } = painter;
  const { operations } = data;
  const shares = Float32Array.from(operations.length, latencyShare);

  /** Draws the operations completed per second as bars, stacked by outcome: ok, refused or unknown. */
  function drawRate(colours: Colours): void {
    const { top, height, bottom } = layout.rate;
    const buckets = Math.max(1, Math.ceil(painter.plotWidth() / bucketPx));
    const counts = [0, 1, 2].map((outcome) => index.endsIn(outcome, view.from, view.to, buckets));
    const perSecond = (1_000_000 * buckets) / (view.to - view.from);
    const rates = Array.from({ length: buckets }, (_, at) =>
      counts.reduce((sum, ends) => sum + (ends[at] ?? 0) * perSecond, 0),
    );
    const scale = rateScale(rates, view, data.phases);
    context.strokeStyle = colours.line;
    for (const y of [top, bottom]) painter.line(gutter, y + 0.5, painter.right, y + 0.5);
    for (let bucket = 0; bucket < buckets; bucket += 1) {
      let y = bottom;
      for (const [outcome, colour] of [colours.ok, colours.fail, colours.info].entries()) {
        const tall = Math.min(y - top, (((counts[outcome]?.[bucket] ?? 0) * perSecond) / scale) * height);
        context.fillStyle = colour;
        context.fillRect(gutter + bucket * bucketPx, y - tall, bucketPx - 1, tall);
        y -= tall;
      }
    }
    const rateText = (rate: number): string => `${Math.round(rate).toLocaleString('en-US')}/s`;
    const peak = Math.max(...rates);
    context.fillStyle = colours.soft;
    context.textAlign = 'right';
    context.fillText(rateText(scale), gutter - 8, top + 3);
    context.fillText('0', gutter - 8, bottom - 2);
    if (peak > scale) context.fillText(`↑ final reads, up to ${rateText(peak)}`, painter.right, top - 6);
    context.textAlign = 'left';
  }

  /** Draws one dot per completed operation. */
  function drawLatency(colours: Colours): void {
    const { top, bottom, height } = layout.latency;
    const y = (share: number): number => bottom - share * height;
    context.strokeStyle = colours.grid;
    context.fillStyle = colours.soft;
    context.textAlign = 'right';
    for (const ms of [1, 10, 100, 1_000]) {
      const position = Math.round(y(latencyShare(ms * 1_000))) + 0.5;
      painter.line(gutter, position, painter.right, position);
      context.fillText(ms < 1_000 ? `${ms} ms` : '1 s', gutter - 8, position);
    }
    context.textAlign = 'left';
    const isSparse = operations.to.length <= sparseMax;
    const size = isSparse || view.to - view.from < 2_000_000 ? 3 : 2;
    const alpha = isSparse || view.to - view.from < 5_000_000 ? 0.9 : 0.45;
    const styles = colours.styles.map(pixelColour);
    const dotUs = size * painter.usPerPixel();
    const columns = Math.ceil(painter.plotWidth() / size) + 1;
    const dots = createRaster(columns, Math.ceil(height / size) + 1);
    const { to, style } = operations;
    const { from: fromUs, to: toUs } = view;
    for (let lane = 0; lane < data.lanes; lane += 1)
      for (const at of index.inLane(lane, fromUs, toUs)) {
        const endUs = to[at] ?? 0;
        if (endUs > toUs || isFaint(at)) continue;
        const column = Math.floor((endUs - fromUs) / dotUs);
        const row = Math.floor((y(shares[at] ?? 0) - top) / size);
        dots.put(column, row, styles[style[at] ?? 0] ?? 0, alpha);
      }
    dots.drawOn(context, { left: gutter, top, wide: columns * size, tall: size, step: size });
  }

  return [drawRate, drawLatency];
}
