/** The upper tracks of the timeline: phases, faults and node roles. */
import { gutter, nodeHeight } from './layout.ts';
import { ticks, timeText } from './view.ts';
import type { NodeBand } from '../node-bands.ts';
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

type ByState<Value> = Readonly<Partial<Record<NodeBand['state'], Value>>>;

/** The text shown in a node's row of the timeline while the node is not running or is not a voter. */
const bandLabels: ByState<string> = {
  down: 'down',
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
const bandPx = 18;
/** Followers and candidates get a thinner bar. This is the padding above and below that bar, in pixels. */
const insetsPx: ByState<number> = { follower: 7, candidate: 4 };

export function clusterTracks({ painter, data, layout, view, state }: Timeline): DrawTrack[] {
  const { context } = painter;

  function drawRuler(colours: Colours): void {
    const { at, step } = ticks(view.from, view.to, Math.max(2, painter.plotWidth() / 120));
    context.fillStyle = colours.soft;
    context.strokeStyle = colours.grid;
    for (const us of at) {
      const position = Math.round(painter.x(us)) + 0.5;
      painter.line(position, layout.ruler.bottom - 6, position, layout.height);
      context.fillText(timeText(us, step), position + 4, layout.ruler.top + 10);
    }
  }

  /** Shades the background of the tracks while a fault is active or the test runner is stalled. */
  function drawBehind(colours: Colours): void {
    context.fillStyle = colours['fault-veil'];
    for (const { times } of data.faults) {
      if (!painter.isVisible(times[1], times[2])) continue;
      const [left, right] = painter.extent(times[1], times[2]);
      context.fillRect(left, layout.nodes.top - 6, right - left, layout.height - layout.nodes.top);
    }
    context.fillStyle = colours['lag-veil'];
    for (const [from, to] of data.lags) {
      if (!painter.isVisible(from, to)) continue;
      const [left, right] = painter.extent(from, to);
      context.fillRect(left, layout.phases.top, Math.max(1, right - left), layout.height - layout.phases.top);
    }
  }

  function drawPhases(colours: Colours): void {
    const { top, height } = layout.phases;
    data.phases.forEach(([name, from, to], at) => {
      if (!painter.isVisible(from, to)) return;
      const [left, right] = painter.extent(from, to);
      context.fillStyle = at % 2 === 0 ? colours.phase : colours['phase-other'];
      context.fillRect(left, top, right - left, height);
      context.fillStyle = colours.soft;
      painter.label(name, left, right, top + height / 2);
    });
  }

  function drawFaults(colours: Colours): void {
    for (const { row, times, label: text, name, step } of data.faults) {
      if (!painter.isVisible(times[0], times[3])) continue;
      const top = layout.faults.top + row * 20;
      const [left, right] = painter.extent(times[0], times[3]);
      const [inLeft, inRight] = painter.extent(times[1], times[2]);
      context.fillStyle = colours['fault-edge'];
      painter.roundRect(left, top, Math.max(2, right - left), 16, 3);
      context.fillStyle = state.fault === step ? colours.mark : colours.fault;
      painter.roundRect(inLeft, top, Math.max(2, inRight - inLeft), 16, 3);
      context.fillStyle = colours['fault-text'];
      painter.label(text, inLeft, inRight, top + 8.5, name);
    }
  }

  function drawNodes(colours: Colours): void {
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
        context.fillStyle = hasTermColour(role) ? colours.term(term, termStrengths[role]) : colours[role];
        if (role === 'leader') {
          painter.roundRect(left, top, wide, bandPx, 2);
          context.fillStyle = colours['leader-text'];
          if (term === 0) painter.label('leader', left, right, top + 9.5);
          else painter.label(`leader, term ${term}`, left, right, top + 9.5, `t${term}`);
        } else {
          context.fillRect(left, top + inset, wide, bandPx - 2 * inset);
          context.fillStyle = colours.soft;
          painter.label(bandLabels[role], left, right, top + 9.5);
        }
      }
    });
  }

  function drawLabels(colours: Colours): void {
    context.fillStyle = colours.text;
    data.nodes.forEach((node, at) =>
      context.fillText(node, 8, layout.nodes.top + at * nodeHeight + 9.5, gutter - 16),
    );
    context.fillStyle = colours.soft;
    context.fillText('phase', 8, layout.phases.top + 8);
    context.fillText('faults', 8, layout.faults.top + 8);
    context.fillText('responses', 8, layout.rate.top + 6);
    context.fillText('latency', 8, layout.latency.top + 6);
    context.fillText('clients', 8, layout.lanes.top + 6);
  }

  return [drawRuler, drawBehind, drawPhases, drawFaults, drawNodes, drawLabels];
}
