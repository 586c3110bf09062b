/** The vertical position and height of each track of the timeline. */
import type { TimelineData } from '../timeline-data.ts';

export interface TrackBox {
  readonly top: number;
  readonly height: number;
  readonly bottom: number;
}
export type Layout = ReturnType<typeof createLayout>;

export const gutter = 92;
export const nodeHeight = 17;
export const faultHeight = 13;
const laneHeightMax = 16;
const laneHeightMin = 5;
const lanesHeightMax = 620;

/** @param shownLanes the clients' lanes that are unfolded */
export function createLayout(data: TimelineData, shownLanes: readonly number[]) {
  const laneHeight = Math.max(
    laneHeightMin,
    Math.min(laneHeightMax, Math.floor(lanesHeightMax / Math.max(1, shownLanes.length))),
  );
  let y = 0;
  const add = (height: number, gap = 12): TrackBox => {
    const top = y;
    y += height + gap;
    return { top, height, bottom: top + height };
  };
  const tracks = {
    ruler: add(20, 0),
    phases: add(18, 8),
    // The least heights are those of the legend's parts.
    faults: add(data.faults.length === 0 ? 0 : Math.max(3, data.faultRows.length) * faultHeight, 10),
    nodes: add(Math.max(3.5, data.nodes.length) * nodeHeight, 16),
    rate: add(54, 14),
    latency: add(92, 6),
    lanes: add(shownLanes.length * laneHeight, 0),
  };
  return { ...tracks, shownLanes, laneHeight, height: y };
}
