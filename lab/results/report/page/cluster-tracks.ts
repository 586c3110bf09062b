/** The timeline's grid, and its tracks of faults and node roles. */
import { faultHeight, gutter, nodeHeight } from './layout.ts';
import { ticks, timeText } from './view.ts';
import type { NodeBand } from '../node-bands.ts';
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

type ByState<Value> = Readonly<Partial<Record<NodeBand['state'], Value>>>;

/** The text shown in a node's row of the timeline while the node is paused or is not a voter. */
const bandLabels: ByState<string> = {
  paused: 'paused',
  learner: 'learner',
  idle: 'not a member',
};

/**
 * A node's row is filled with the colour of the node's term. This table gives the opacity of that colour for
 * each role. Roles and states that are not listed have a fixed colour.
 */
const termStrengths = { leader: 1, follower: 0.28, up: 0.16, learner: 0.16, idle: 0.06 };
const hasTermColour = (role: string): role is keyof typeof termStrengths => role in termStrengths;
const bandPx = 14;
const hatchPx = 4;
/** More faults than this would shade the whole plot. */
const shadedMax = 30;
/** More terms than this cannot be told apart by colour, so they all get `plainHue`, as do nodes without terms. */
const colouredTermsMax = 12;
const plainHue = 215;
/** Followers and candidates get a thinner bar. This is the padding above and below that bar, in pixels. */
const insetsPx: ByState<number> = { follower: 5, candidate: 4 };

export function clusterTracks({ painter, data, layout, view, state }: Timeline): DrawTrack[] {
  const { context } = painter;
  const hues = new Map(data.faultRows);

  function drawRuler(colours: Colours): void {
    const { at, step } = ticks(view.from, view.to, Math.max(2, painter.plotWidth() / 80));
    context.fillStyle = colours.soft;
    context.strokeStyle = colours.grid;
    context.textAlign = 'center';
    for (const us of at) {
      const position = Math.round(painter.x(us)) + 0.5;
      painter.line(position, layout.ruler.bottom - 4, position, layout.height);
      context.fillText(timeText(us, step), position, layout.ruler.top + 7);
    }
    context.textAlign = 'left';
  }

  /** Shades the background of the tracks while a fault is active or the lab is stalled. */
  function drawBehind(colours: Colours): void {
    const visible = data.faults.filter(({ times }) => painter.isVisible(times[1], times[2]));
    for (const { times, row } of visible.length > shadedMax ? [] : visible) {
      const [left, right] = painter.extent(times[1], times[2]);
      context.fillStyle = colours.ofHue(hues.get(row) ?? 0, 0.06);
      context.fillRect(
        left,
        layout.faults.bottom,
        right - left,
        layout.latency.bottom - layout.faults.bottom,
      );
    }
    context.fillStyle = colours['lag-veil'];
    for (const [from, to] of data.lags) {
      if (!painter.isVisible(from, to)) continue;
      const [left, right] = painter.extent(from, to);
      context.fillRect(
        left,
        layout.rate.top,
        Math.max(1, right - left),
        layout.latency.bottom - layout.rate.top,
      );
    }
  }

  function drawFaults(colours: Colours): void {
    const tall = faultHeight - 2;
    data.faultRows.forEach(([rowName, hue], at) => {
      const top = layout.faults.top + at * faultHeight;
      context.fillStyle = colours.ofHue(hue, 0.06);
      context.fillRect(gutter, top, painter.plotWidth(), tall);
      const own = data.faults.filter(
        ({ row, times }) => row === rowName && painter.isVisible(times[0], times[3]),
      );
      const bar = (from: number, to: number, colour: string): void => {
        const [left, right] = painter.extent(from, to);
        context.fillStyle = colour;
        if (painter.isVisible(from, to)) painter.roundRect(left, top, Math.max(2, right - left), tall, 2);
      };
      for (const { times } of own) {
        bar(times[0], times[3], colours.ofHue(hue, 0.3));
        bar(times[1], times[2], colours.ofHue(hue, 1));
      }
      for (const { times, step } of own) if (step === state.fault) bar(times[1], times[2], colours.text);
      context.fillStyle = colours['on-bar'];
      // Faults of one row may overlap, so a label ends where the next fault begins. The tooltip lists them all.
      own.forEach(({ times, label, name }, place) => {
        const [left, right] = painter.extent(
          times[1],
          Math.min(times[2], own[place + 1]?.times[1] ?? Infinity),
        );
        painter.label([label, name], left, right, top + tall / 2 + 0.5);
      });
    });
  }

  function drawNodes(colours: Colours): void {
    const terms = new Set(
      data.bands.flat().flatMap(([, term, from, to]) => (painter.isVisible(from, to) ? term : [])),
    );
    const termColour: Colours['term'] =
      terms.size > colouredTermsMax || Math.max(...terms) === 0
        ? (_, alpha) => colours.ofHue(plainHue, alpha)
        : colours.term;
    data.bands.forEach((bands, node) => {
      const top = layout.nodes.top + node * nodeHeight;
      for (const [role, term, from, to] of bands) {
        if (!painter.isVisible(from, to)) continue;
        const [left, right] = painter.extent(from, to);
        const wide = Math.max(1, right - left);
        const inset = insetsPx[role] ?? 0;
        if (role === 'down' || role === 'paused') {
          context.fillStyle = colours.background;
          context.fillRect(left, top, wide, bandPx);
        }
        context.fillStyle = hasTermColour(role) ? termColour(term, termStrengths[role]) : colours[role];
        if (role === 'leader') {
          painter.roundRect(left, top, wide, bandPx, 2);
          context.fillStyle = colours['leader-text'];
          if (term === 0) painter.label(['leader'], left, right, top + 7.5);
          else painter.label([`leader, term ${term}`, `t${term}`], left, right, top + 7.5);
        } else {
          context.fillRect(left, top + inset, wide, bandPx - 2 * inset);
          context.fillStyle = colours.soft;
          if (role === 'down')
            for (let x = left; x < right; x += hatchPx) context.fillRect(x, top, 1, bandPx);
          painter.label([bandLabels[role]], left, right, top + 7.5);
        }
      }
    });
  }

  function drawLabels(colours: Colours): void {
    const label = (text: string, y: number): void => context.fillText(text, 10, y, gutter - 16);
    context.fillStyle = colours.text;
    label('time', layout.ruler.top + 7);
    label(data.scenarios.length === 0 ? 'phase' : 'scenario', layout.phases.top + layout.phases.height / 2);
    data.faultRows.forEach(([name], at) => label(name, layout.faults.top + at * faultHeight + 6));
    data.nodes.forEach((node, at) => label(node, layout.nodes.top + at * nodeHeight + 7.5));
    label('throughput', layout.rate.top + layout.rate.height / 2);
    label('latency', layout.latency.top + 5);
    if (layout.lanes.height > 0) label('clients', layout.lanes.top + 6);
  }

  return [drawRuler, drawBehind, drawFaults, drawNodes, drawLabels];
}
