/** Decides what the terminal leaves to the report of a failure. JSON, JUnit and Markdown get the whole screen. */
import type { FailureScreen, Row } from './failure-screen.ts';

/** With the three lines that a command may print afterwards, a failure fits a terminal of 24, unless its proof is longer. */
export const failureLinesMax = 21;

const withoutDetails = (rows: readonly Row[] = []): Row[] => rows.filter(([, , rank]) => rank !== 'detail');

/** Without a verdict, what was skipped or inconclusive is the explanation, so it stays. */
export function briefScreen(screen: FailureScreen): FailureScreen {
  const { verdict = 'fail', report, replay, facts, counts, notes, links, bugs = [], others = [] } = screen;
  if (verdict !== 'fail' || report === undefined) return screen;
  return {
    ...screen,
    faults: [],
    // Each further finding gets one line, without a command of its own.
    bugs: [],
    others: [...bugs.map(({ name, headline }) => `${name}: ${headline}`), ...others],
    facts: withoutDetails(facts),
    counts: withoutDetails(counts),
    notes: withoutDetails(notes),
    outputPath: undefined,
    links: replay === undefined ? links : withoutDetails(links),
  };
}
