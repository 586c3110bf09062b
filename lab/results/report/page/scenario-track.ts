/** The top of the timeline: the phases of the run, and its scenarios. */
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

export function scenarioTrack({ painter, data, layout }: Timeline): DrawTrack[] {
  const { context } = painter;
  const { top, height } = layout.phases;

  function drawPhases(colours: Colours): void {
    data.phases.forEach(([name, from, to], at) => {
      if (!painter.isVisible(from, to)) return;
      const [left, right] = painter.extent(from, to);
      context.fillStyle = at % 2 === 0 ? colours['phase-other'] : colours.phase;
      context.fillRect(left, top, right - left, height);
      context.fillStyle = colours.soft;
      if (name !== 'faults' || data.scenarios.length === 0)
        painter.label([name.replace('-', ' ')], left, right, top + height / 2);
    });
  }

  function drawScenarios(colours: Colours): void {
    for (const [at, { name, title, isReached, from, to }] of data.scenarios.entries()) {
      if (!painter.isVisible(from, to)) continue;
      const [left, right] = painter.extent(from, to);
      context.fillStyle = isReached ? colours.accent : colours.undecided;
      context.globalAlpha = 0.35;
      painter.roundRect(left, top, Math.max(1, right - left - 1), height, 2);
      context.globalAlpha = 1;
      context.fillStyle = colours.text;
      // Most bars have room only for their number in the menu of scenarios, until the reader zooms in.
      const number = String(at + 1);
      painter.label([`${number}. ${title}`, `${number}. ${name}`, number], left, right, top + height / 2);
    }
  }

  return [drawPhases, drawScenarios];
}
