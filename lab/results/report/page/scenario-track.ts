/** The top of the timeline: the phases of the run, and its scenarios with their names. */
import type { Colours } from './theme.ts';
import type { DrawTrack, Timeline } from './timeline.ts';

/** Most scenarios are narrower than their names, so the names are slanted. */
const slant = (36 * Math.PI) / 180;
const nameSpacingPx = 18;
/** A name that would be further from its scenario appears only after zooming in. */
const shiftPxMax = 70;
const pointerPx = 9;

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
        painter.label(name.replace('-', ' '), left, right, top + height / 2);
    });
  }

  function drawScenarios(colours: Colours): void {
    let freeFrom = 0;
    for (const { name, title, isReached, from, to } of data.scenarios) {
      if (!painter.isVisible(from, to)) continue;
      const [left, right] = painter.extent(from, to);
      context.fillStyle = isReached ? colours.accent : colours.undecided;
      context.globalAlpha = 0.35;
      painter.roundRect(left, top, Math.max(1, right - left - 1), height, 2);
      context.globalAlpha = 1;
      context.fillStyle = colours.text;
      painter.label(title, left, right, top + height / 2);
      const anchor = Math.min(left + 3, (left + right) / 2);
      const x = Math.max(anchor, freeFrom);
      if (x - anchor > Math.min(shiftPxMax, painter.plotWidth() / 12)) continue;
      freeFrom = x + nameSpacingPx;
      context.fillStyle = isReached ? colours.soft : colours.undecided;
      context.strokeStyle = colours.fail;
      drawName(isReached ? name : `? ${name}`, anchor, x);
    }
  }

  function drawName(name: string, anchor: number, x: number): void {
    const room = Math.min(
      (layout.names.height - pointerPx - 6) / Math.sin(slant),
      (painter.right + 8 - x) / Math.cos(slant),
    );
    if (room < nameSpacingPx) return;
    painter.line(anchor, top, x, top - pointerPx);
    context.save();
    context.font = context.font.replace(/\d+px/, '10px');
    context.translate(x + 1, top - pointerPx - 2);
    context.rotate(-slant);
    const fits = (text: string): boolean => context.measureText(text).width <= room;
    // The longer half of a name such as `elections/single-voter` says more.
    const end = name.replace(/\S*\//, '');
    let text = fits(name) || 2 * end.length < name.length ? name : end;
    while (text.length > 1 && !fits(text)) text = `${text.slice(0, -2)}…`;
    context.fillText(text, 0, 0);
    context.restore();
  }

  return [drawPhases, drawScenarios];
}
