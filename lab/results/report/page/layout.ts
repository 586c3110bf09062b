/** The vertical position and height of each track of the timeline. */
import type { TimelineData } from '../timeline-data.ts';

export interface TrackBox {
  readonly top: number;
  readonly height: number;
  readonly bottom: number;
}
export type Layout = ReturnType<typeof createLayout>;

export const gutter = 92;
export const nodeHeight = 22;
const laneHeightMax = 16;
const laneHeightMin = 5;
const lanesHeightMax = 620;

export function createLayout(data: TimelineData) {
  const laneHeight = Math.max(
    laneHeightMin,
    Math.min(laneHeightMax, Math.floor(lanesHeightMax / Math.max(1, data.lanes))),
  );
  let y = 0;
  const add = (height: number, gap = 12): TrackBox => {
    const top = y;
    y += height + gap;
    return { top, height, bottom: top + height };
  };
  const tracks = {
    ruler: add(26, 4),
    phases: add(16, 8),
    faults: add(Math.max(1, data.faultRows) * 20),
    nodes: add(data.nodes.length * nodeHeight),
    rate: add(54),
    latency: add(92),
    lanes: add(Math.max(1, data.lanes) * laneHeight, 8),
  };
  return { ...tracks, laneHeight, height: y };
}
