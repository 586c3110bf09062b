/** The rows of the benchmark's result, and the sentences that sum them up. */
import { median } from '../support/session.ts';
import type { Finding, Replays } from './measure.ts';

export const sides = ['buggy', 'fixed'] as const;
export type Side = (typeof sides)[number];

export interface ReplayedFinding extends Finding {
  readonly replays?: Readonly<Record<Side, Replays | undefined>>;
}

export interface Row {
  readonly name: string;
  readonly side: Side;
  readonly outcome: 'red' | 'other' | 'green' | 'undecided' | 'error';
  readonly seconds: number;
  readonly findings: readonly ReplayedFinding[];
}

export function describeReplays({ commands, sameHarm, otherHarms, passed, longestSeconds }: Replays): string {
  const others = otherHarms.length === 0 ? '' : ` (${[...new Set(otherHarms)].join(', ')})`;
  return (
    `${sameHarm} of ${commands} failed with the same harm, ${otherHarms.length} with another${others}, ` +
    `and ${passed} passed, in at most ${Math.round(longestSeconds)} s`
  );
}

export function summarize(rows: readonly Row[]): string[] {
  return [...Map.groupBy(rows, ({ side }) => side)].flatMap(([side, builds]) => {
    const red = builds.flatMap(({ findings }) => findings.find(({ counts }) => counts) ?? []);
    const green = builds.filter(({ outcome }) => outcome === 'green').length;
    const count = `${side} builds: ${red.length} red and ${green} green of ${builds.length}.`;
    if (red.length === 0) return [count];
    const seconds = Math.round(median(red.map((finding) => finding.seconds)));
    return [
      `${count} The median time to the finding is ${seconds} s.`,
      ...(side === 'buggy' ? describeScenarios(red) : []),
    ];
  });
}

/** A finding without a saved scenario counts as one that does not fail again. */
function describeScenarios(findings: readonly ReplayedFinding[]): string[] {
  const lengths = findings.flatMap(({ lines }) => lines ?? []);
  const length = lengths.length === 0 ? '' : ` Their median is ${median(lengths)} lines.`;
  const sentences = [`${lengths.length} of ${findings.length} findings have a saved scenario.${length}`];
  const [buggy = [], fixed = []] = sides.map((side) =>
    findings.flatMap(({ replays }) => replays?.[side] ?? []),
  );
  const reliable = buggy.filter(({ sameHarm, commands }) => 10 * sameHarm >= 9 * commands).length;
  if (buggy.length > 0)
    sentences.push(
      `${reliable} of ${findings.length} findings failed again with the same harm in at least 90 % of their replays.`,
    );
  const accusing = fixed.filter(({ sameHarm, otherHarms }) => sameHarm + otherHarms.length > 0).length;
  if (fixed.length > 0) sentences.push(`${accusing} of ${fixed.length} scenarios failed on a fixed build.`);
  return sentences;
}
