/** The upper tracks: phases, faults and the roles of the nodes. */
import { gutter, nodeHeight } from './layout.mjs';
import { ticks, timeText } from './view.mjs';

/** Labels for nodes that take no part, or only receive. */
const asides = { down: 'down', paused: 'paused', learner: 'learner', idle: 'no member' };

/** How strong the colour of its term is for a node. In other roles it has a colour of its own. */
const termStrengths = { leader: 1, follower: 0.28, learner: 0.16, idle: 0.06 };
const bandPx = 18;
/** The space above and below a band that is lower than others. */
const insetsPx = { follower: 7, candidate: 4 };

export function clusterTracks({ pen, data, layout, view, state }) {
  const { context } = pen;

  function drawRuler(colours) {
    const { at, step } = ticks(view.from, view.to, Math.max(2, pen.plotWidth() / 120));
    context.fillStyle = colours.soft;
    context.strokeStyle = colours.grid;
    for (const us of at) {
      const place = Math.round(pen.x(us)) + 0.5;
      pen.line(place, layout.ruler.bottom - 6, place, layout.height);
      context.fillText(timeText(us, step), place + 4, layout.ruler.top + 10);
    }
  }

  /** Faults, and times in which the lab stood still, show through all tracks below. */
  function drawBehind(colours) {
    context.fillStyle = colours.faultVeil;
    for (const { times } of data.faults) {
      if (!pen.isInSight(times[1], times[2])) continue;
      const [left, right] = pen.extent(times[1], times[2]);
      context.fillRect(left, layout.nodes.top - 6, right - left, layout.height - layout.nodes.top);
    }
    context.fillStyle = colours.lagVeil;
    for (const [from, to] of data.lags) {
      if (!pen.isInSight(from, to)) continue;
      const [left, right] = pen.extent(from, to);
      context.fillRect(left, layout.phases.top, Math.max(1, right - left), layout.height - layout.phases.top);
    }
  }

  function drawPhases(colours) {
    const { top, height } = layout.phases;
    data.phases.forEach(([name, from, to], at) => {
      if (!pen.isInSight(from, to)) return;
      const [left, right] = pen.extent(from, to);
      context.fillStyle = at % 2 === 0 ? colours.phase : colours.phaseOther;
      context.fillRect(left, top, right - left, height);
      context.fillStyle = colours.soft;
      pen.label(name, left, right, top + height / 2);
    });
  }

  function drawFaults(colours) {
    for (const { row, times, label: text, name, step } of data.faults) {
      if (!pen.isInSight(times[0], times[3])) continue;
      const top = layout.faults.top + row * 20;
      const [left, right] = pen.extent(times[0], times[3]);
      const [inLeft, inRight] = pen.extent(times[1], times[2]);
      context.fillStyle = colours.faultEdge;
      pen.roundRect(left, top, Math.max(2, right - left), 16, 3);
      context.fillStyle = state.fault === step ? colours.mark : colours.fault;
      pen.roundRect(inLeft, top, Math.max(2, inRight - inLeft), 16, 3);
      context.fillStyle = colours.faultText;
      pen.label(text, inLeft, inRight, top + 8.5, name);
    }
  }

  function drawNodes(colours) {
    data.bands.forEach((bands, node) => {
      const top = layout.nodes.top + node * nodeHeight;
      for (const [role, term, from, to] of bands) {
        if (!pen.isInSight(from, to)) continue;
        const [left, right] = pen.extent(from, to);
        const wide = Math.max(1, right - left);
        const inset = insetsPx[role] ?? 0;
        if (role === 'down' || role === 'paused') {
          context.fillStyle = colours.background;
          context.fillRect(left, top, wide, bandPx);
        }
        context.fillStyle = role in termStrengths ? colours.term(term, termStrengths[role]) : colours[role];
        if (role === 'leader') {
          pen.roundRect(left, top, wide, bandPx, 2);
          context.fillStyle = colours.leaderText;
          pen.label(`leader, term ${term}`, left, right, top + 9.5, `t${term}`);
        } else {
          context.fillRect(left, top + inset, wide, bandPx - 2 * inset);
          context.fillStyle = colours.soft;
          pen.label(asides[role], left, right, top + 9.5);
        }
      }
    });
  }

  function drawLabels(colours) {
    context.fillStyle = colours.text;
    data.nodes.forEach((node, at) =>
      context.fillText(node, 8, layout.nodes.top + at * nodeHeight + 9.5, gutter - 16),
    );
    context.fillStyle = colours.soft;
    context.fillText('phase', 8, layout.phases.top + 8);
    context.fillText('faults', 8, layout.faults.top + 8);
    context.fillText('answers', 8, layout.rate.top + 6);
    context.fillText('latency', 8, layout.latency.top + 6);
    context.fillText('clients', 8, layout.lanes.top + 6);
  }

  return [drawRuler, drawBehind, drawPhases, drawFaults, drawNodes, drawLabels];
}
