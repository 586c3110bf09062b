/** Parsers of option values. A mistake is a usage error that names the flag and the values it takes. */
import { Option } from 'commander';
import { usage } from '../support/lab-error.ts';
import { generatedKinds, whyNoFault, type FaultKind } from '../formats/plan/plan.ts';

/** Seeds are whole numbers up to this. */
export const seedMax = 2 ** 32 - 1;

/** An option that takes a whole number in [low, high]. */
export function numberOption(
  flags: string,
  description: string,
  [low, high]: readonly [low: number, high: number],
  usual?: number,
): Option {
  const option = new Option(flags, description).default(usual);
  return option.argParser((text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < low || value > high)
      throw usage(`${option.long} takes a whole number from ${low} to ${high}, not "${text}".`);
    return value;
  });
}

export const rateOption = (max: number, usual: number): Option =>
  numberOption('--rate <operations>', 'operations a second that all clients together begin', [1, max], usual);

const unitsMs = { s: 1_000, m: 60_000, h: 3_600_000 } as const;
const durationMaxMs = 24 * unitsMs.h;

/** An option that takes a duration such as `30s`, `5m` or `1h`. Its value is in milliseconds. */
export function durationOption(flags: string, description: string): Option {
  const option = new Option(flags, description);
  return option.argParser((text) => duration(text, undefined, option.long));
}

export function duration(text: string, _previous?: unknown, flag = '--for'): number {
  const [, count, unit = ''] = /^(\d+)([smh])$/.exec(text) ?? [];
  const ms = Number(count) * unitsMs[unit as keyof typeof unitsMs];
  if (ms > 0 && ms <= durationMaxMs) return ms;
  throw usage(`${flag} takes a duration such as 30s, 5m or 1h, up to 24h, not "${text}".`);
}

/** Nodes run in containers or as processes; `auto` takes whichever this machine has. */
export const clusterKinds = ['auto', 'docker', 'process'] as const;
export type ClusterChoice = (typeof clusterKinds)[number];
export const clusterOption = (): Option =>
  new Option('--cluster <kind>', 'where nodes run').choices(clusterKinds).default('auto');

/** `partition,kill`, `all` or `none`. */
export function nemesisList(text: string): readonly FaultKind[] {
  if (text === 'all') return generatedKinds;
  if (text === 'none') return [];
  return text.split(',').map((name) => {
    const kind = generatedKinds.find((known) => known === name.trim());
    const why = whyNoFault(name);
    if (kind === undefined)
      throw usage(
        `There is no fault "${name.trim()}"${why === undefined ? '' : `: ${why}`}. --nemesis takes all, none, or some of: ${generatedKinds.join(', ')}.`,
      );
    return kind;
  });
}

/** The variables of the contract that are the user's to decide. */
const switches = ['RAFT_TRACE', 'RAFT_RPC'];

/** Collects `--env NAME=VALUE`, which may be given several times. */
export function environmentEntry(
  text: string,
  before: Readonly<Record<string, string>>,
): Record<string, string> {
  const [, name, value] = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined) throw usage(`--env takes NAME=VALUE, not "${text}".`);
  if (name.startsWith('RAFT_') && !switches.includes(name))
    throw usage(
      `--env cannot set ${name}: of the RAFT_ variables (docs/contract.md) it takes ${switches.join(' and ')} alone.`,
    );
  return { ...before, [name]: value };
}
