/** Reads and writes the lines that precede the actions. */
import type { Line } from './line.ts';
import { votersMax } from './node-ids.ts';
import type { Settings } from './scenario.ts';

export const settingVerbs = {
  clocks: (line) => ({ clocks: line.oneOf(['separate']) }),
  nodes: (line) => ({ nodes: line.count(votersMax) }),
  clerks: (line) => ({ clerks: line.count(9) }),
  rate: (line) => ({ rate: line.count(100_000) }),
  seed: (line) => ({ seed: line.has('0') ? 0 : line.count(2 ** 32 - 1) }),
  copies: (line) => ({ copies: line.count(1_000) }),
  /** A mark for the reports, which changes nothing in a run. */
  shrunk: () => ({}),
  compact(line) {
    line.oneOf(['every']);
    return { compactEvery: line.count(1_000_000_000) };
  },
} satisfies Record<string, (line: Line) => Partial<Settings>>;

const settingLine = new RegExp(String.raw`^\s*(${Object.keys(settingVerbs).join('|')})(?:\s|$)`);

export function isSetting(line: string): boolean {
  return settingLine.test(line);
}

export function hasSetting(text: string, verb: keyof typeof settingVerbs): boolean {
  return text.split('\n').some((line) => settingLine.exec(line)?.[1] === verb);
}

/** Replaces all settings of a text. The new ones follow its leading comments. */
export function withSettings(
  text: string,
  { clocks, nodes, clerks, rate, seed, compactEvery, copies }: Partial<Settings>,
): string {
  const values = {
    clocks: clocks === 'shared' ? undefined : clocks,
    nodes,
    clerks,
    rate,
    seed,
    'compact every': compactEvery,
    copies,
  };
  const settings = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : `${name} ${value}`,
  );
  const lines = `${text.trimEnd()}\n`.split('\n');
  const first = lines.findIndex((line) => !line.startsWith('#'));
  return lines
    .filter((line) => !isSetting(line))
    .toSpliced(first, 0, ...settings)
    .join('\n');
}
