/** The bottom track of the timeline: one lane of operations per client, and the evidence markers. */
import { gutter } from './layout.ts';
import { createRaster, pixelColour } from './raster.ts';
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

const faintAlpha = 0.13;

export function operationTracks({
  painter,
  data,
  layout,
  index,
  view,
  state,
  isFaint,
}: Timeline): DrawTrack[] {
  const { context } = painter;
  const { operations } = data;

  function drawLanes(colours: Colours): void {
    if (layout.lanes.height === 0) return;
    const { laneHeight, shownLanes } = layout;
    const styles = colours.styles.map(pixelColour);
    const pixelUs = painter.usPerPixel();
    const narrow = createRaster(painter.plotWidth() + 1, shownLanes.length);
    const { from, to, length, outcome, style } = operations;
    const { from: fromUs, to: toUs } = view;
    for (const [row, lane] of shownLanes.entries()) {
      const top = layout.lanes.top + row * laneHeight;
      let painted = -1;
      let paintedWeight = -1;
      for (const at of index.inLane(lane, fromUs, toUs)) {
        if ((length[at] ?? 0) >= pixelUs) {
          const [left, right] = painter.extent(from[at] ?? 0, to[at] ?? 0);
          drawOperation(colours, at, left, right, top, laneHeight);
          continue;
        }
        // When zoomed out, many operations share a pixel, and only one colour can be shown. An unknown
        // outcome takes precedence over a refusal, and a refusal over a success.
        const pixel = Math.max(0, Math.floor(((from[at] ?? 0) - fromUs) / pixelUs));
        const isDimmed = isFaint(at);
        const weight = isDimmed ? 0 : 1 + (outcome[at] ?? 0);
        if (pixel === painted && weight <= paintedWeight) continue;
        painted = pixel;
        paintedWeight = weight;
        narrow.put(pixel, row, styles[style[at] ?? 0] ?? 0, isDimmed ? faintAlpha : 1);
      }
    }
    const { top } = layout.lanes;
    const wide = painter.plotWidth() + 1;
    narrow.drawOn(context, { left: gutter, top, wide, tall: laneHeight - 2, step: laneHeight });
    for (const at of state.highlighted) {
      if (!painter.isVisible(from[at] ?? 0, to[at] ?? 0)) continue;
      const top = layout.lanes.top + shownLanes.indexOf(operations.lane[at] ?? 0) * laneHeight;
      const [left, right] = painter.extent(from[at] ?? 0, to[at] ?? 0);
      drawOperation(colours, at, left, right, top, laneHeight);
      context.strokeStyle = colours.mark;
      context.lineWidth = 2;
      context.strokeRect(left - 2, top - 1, Math.max(5, right - left + 4), laneHeight + 1);
      context.lineWidth = 1;
    }
  }

  function drawOperation(
    colours: Colours,
    at: number,
    left: number,
    right: number,
    top: number,
    laneHeight: number,
  ): void {
    const wide = Math.max(1, right - left - (right - left > 6 ? 1 : 0));
    const tall = laneHeight - 2;
    context.globalAlpha = isFaint(at) ? faintAlpha : 1;
    const isRefused = operations.outcome[at] === 1;
    context.fillStyle = colours.styles[operations.style[at] ?? 0] ?? colours.info;
    if (isRefused) context.fillRect(left, top + tall / 2 - 1.5, wide, 3);
    else context.fillRect(left, top, wide, tall);
    if (right - left > 46 && tall > 9) {
      context.fillStyle = isRefused ? colours.text : colours['on-bar'];
      painter.label([operations.call[at]], left, right, top + tall / 2 + 0.5);
    }
    context.globalAlpha = 1;
  }

  /**
   * Draws a vertical line at each highlighted event that is not a client operation, such as a status
   * response.
   */
  function drawMarks(colours: Colours): void {
    context.strokeStyle = colours.mark;
    context.fillStyle = colours.mark;
    for (const [line, at] of data.marks) {
      if (!state.lines.has(line) || at < view.from || at > view.to) continue;
      const position = painter.x(at);
      painter.line(position, layout.faults.top, position, layout.height);
      context.beginPath();
      context.moveTo(position - 5, layout.faults.top - 8);
      context.lineTo(position + 5, layout.faults.top - 8);
      context.lineTo(position, layout.faults.top);
      context.fill();
    }
  }

  return [drawLanes, drawMarks];
}
