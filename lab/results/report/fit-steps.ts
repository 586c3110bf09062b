/** Fits the steps of a failure into a number of lines. */
import type { ScreenStep } from './failure-screen.ts';
import type { TerminalStyle } from './terminal-style.ts';
import { truncated, wrapped } from './wrapped.ts';

export interface StepLayout extends TerminalStyle {
  /** Describes what was left out, such as "… 5 more events in the report". */
  readonly omitted: (count: number, noun: string) => string;
}

const stepLinesMax = 3;
/** Only a node's own text, such as a huge response, can make a key step longer than this. */
const keyStepLinesMax = 10;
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

/**
 * Shortens the steps until they fit. The quoted source code gets fewer lines, and steps are left out from the
 * middle: the setup, the inputs and the first step stay longest. The key steps and the last one always stay, so the
 * result may exceed `room`.
 */
export function fitSteps(steps: readonly ScreenStep[], room: number, layout: StepLayout): string[] {
  const relevant = steps.filter(({ isAfterProof }) => isAfterProof !== true);
  const proof = relevant.filter((step) => step.isKey === true || step === relevant.at(-1));
  const setup = relevant.filter(({ isSetup }) => isSetup === true).slice(-setupStepsMax);
  const inputs = relevant.filter(({ isInput }) => isInput === true).slice(-inputStepsMax);
  const ends = [...setup.toReversed(), ...inputs.toReversed(), ...steps.slice(0, 1)];
  const shortest = stepLines(steps, new Set(proof), 0, layout);
  const linesMax = Math.max(room, shortest.length);
  const byImportance = [...new Set([...proof, ...ends, ...relevant.toReversed()])].slice(0, linesMax);
  const downTo = (fewest: number, radius: number) =>
    byImportance
      .map((_, at) => ({ radius, count: at + 1 }))
      .slice(fewest - 1)
      .toReversed();
  const attempts = [...downTo(relevant.length, 2), ...downTo(proof.length, 1), ...downTo(proof.length, 0)];
  return (
    attempts
      .values()
      .map(({ radius, count }) => stepLines(steps, new Set(byImportance.slice(0, count)), radius, layout))
      .find(({ length }) => length <= linesMax) ?? shortest
  );
}

/** A single gap gets a line in its place. Several gaps are marked in the margin, and share one line at the end. */
function stepLines(
  steps: readonly ScreenStep[],
  kept: ReadonlySet<ScreenStep>,
  radius: number,
  { columns, paint, omitted }: StepLayout,
): string[] {
  const width = Math.max(0, ...[...kept].map(({ label }) => label.length));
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
      ...wrapped(
        head,
        step.text,
        columns,
        indent.length,
        step.isKey === true ? keyStepLinesMax : stepLinesMax,
      ),
      ...(step.quote?.(radius) ?? []).map((line) => quoted(line, indent, { columns, paint })),
    ];
  });
  return gaps.length > 1 ? [...lines, note(` (${gapMark} follows a gap)`)] : lines;
}
