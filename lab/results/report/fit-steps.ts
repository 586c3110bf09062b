/** Fits the steps of a failure into a number of lines. */
import type { ScreenStep } from './failure-screen.ts';
import type { TerminalStyle } from './terminal-style.ts';
import { truncated, wrapped } from './wrapped.ts';

export interface StepLayout extends TerminalStyle {
  /** Describes what was left out, such as "… 5 more events in the report". */
  readonly omitted: (count: number, noun: string) => string;
}

const stepLinesMax = 3;
const setupStepsMax = 8;
const inputStepsMax = 6;
const gapMark = '⋮';

/** `excerptLines` marks a step's own line of source code with ">". */
export function quoted(
  line: string,
  indent: string,
  { columns, paint }: Pick<StepLayout, 'columns' | 'paint'>,
): string {
  const shown = truncated(indent + line, columns);
  return line.startsWith('>') ? paint('bold', shown) : shown;
}

/** Returns how many lines the key steps and the last step need. */
export function keyStepLines(steps: readonly ScreenStep[], layout: StepLayout): number {
  const kept = steps.filter((step) => step.isKey === true || step === steps.at(-1));
  return kept.length === 0 ? 0 : stepLines(steps, new Set(kept), 0, layout).length;
}

/**
 * Shortens the steps until they fit. The quoted source code gets fewer lines, and steps are left out from the
 * middle: the last step, the key steps, the setup, the inputs and the first step stay longest.
 */
export function fitSteps(steps: readonly ScreenStep[], room: number, layout: StepLayout): string[] {
  const keys = steps.filter(({ isKey }) => isKey === true);
  const setup = steps.filter(({ isSetup }) => isSetup === true).slice(-setupStepsMax);
  const inputs = steps.filter(({ isInput }) => isInput === true).slice(-inputStepsMax);
  const ends = [...setup.toReversed(), ...inputs.toReversed(), ...steps.slice(0, 1)];
  const byImportance = [
    ...new Set([...steps.slice(-1), ...keys.toReversed(), ...ends, ...steps.toReversed()]),
  ].slice(0, room);
  const downTo = (fewest: number, radius: number) =>
    byImportance
      .map((_, at) => ({ radius, count: at + 1 }))
      .slice(fewest - 1)
      .toReversed();
  const attempts = [...downTo(steps.length, 2), ...downTo(keys.length + 1, 1), ...downTo(1, 0)];
  let lines: string[] = [];
  for (const { radius, count } of attempts) {
    lines = stepLines(steps, new Set(byImportance.slice(0, count)), radius, layout);
    if (lines.length <= room) break;
  }
  return lines.slice(0, room);
}

/** A single gap gets a line in its place. Several gaps are marked in the margin, and share one line at the end. */
function stepLines(
  steps: readonly ScreenStep[],
  kept: ReadonlySet<ScreenStep>,
  radius: number,
  { columns, paint, omitted }: StepLayout,
): string[] {
  const width = Math.max(...[...kept].map(({ label }) => label.length));
  const isOmitted = steps.map((step) => !kept.has(step));
  const gaps = [...steps.keys()].filter((at) => isOmitted[at] === true && isOmitted[at - 1] !== true);
  const indent = ' '.repeat(width + 4);
  const note = (suffix = ''): string =>
    paint('dim', truncated(indent + omitted(steps.length - kept.size, 'event') + suffix, columns));
  const lines = steps.flatMap((step, at) => {
    if (!kept.has(step)) return gaps.length === 1 && gaps[0] === at ? [note()] : [];
    const margin = gaps.length > 1 && isOmitted[at - 1] === true ? paint('dim', gapMark) : ' ';
    const head = ` ${margin}${paint(step.isKey === true ? 'red' : 'dim', step.label.padStart(width))}  `;
    return [
      ...wrapped(head, step.text, columns, indent.length, stepLinesMax),
      ...(step.quote?.(radius) ?? []).map((line) => quoted(line, indent, { columns, paint })),
    ];
  });
  return gaps.length > 1 ? [...lines, note(` (${gapMark} follows a gap)`)] : lines;
}
