/** Parsers of option values. An invalid value is a usage error that names the flag and its allowed values. */
import { Option } from 'commander';
import { durationUnitsMs, parseQuantity } from '../support/duration.ts';
import { usage } from '../support/lab-error.ts';

/** An option that takes a whole number in [low, high]. */
export function numberOption(
  flags: string,
  description: string,
  [low, high]: readonly [low: number, high: number],
  defaultValue?: number,
): Option {
  const option = new Option(flags, description).default(defaultValue);
  return option.argParser((text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < low || value > high)
      throw usage(`${option.long} takes a whole number from ${low} to ${high}, not "${text}".`);
    return value;
  });
}

export const rateOption = (max: number, defaultValue: number): Option =>
  numberOption('--rate <operations>', 'operations per second, over all clients', [1, max], defaultValue);

/** An option that takes a duration such as `30` (seconds), `30s`, `1.5m` or `1h30m`. Its value is in milliseconds. */
export function durationOption(name: string, description: string, hoursMax = 24): Option {
  return new Option(`${name} <duration>`, description).argParser((text) => {
    const ms = parseQuantity(text.replace(/^[\d.]+$/, '$&s'), durationUnitsMs) ?? 0;
    if (ms >= 1_000 && ms <= hoursMax * 3_600_000) return ms;
    throw usage(`${name} takes a duration such as 30, 30s or 5m, from 1s to ${hoursMax}h, not "${text}".`);
  });
}

/** @param defaultMs a whole number of seconds */
export function timeOption(description: string, defaultMs: number, hoursMax?: number): Option {
  return durationOption('--time', `${description}: 30, 30s or 5m`, hoursMax).default(
    defaultMs,
    `${defaultMs / 1_000}s`,
  );
}

/** Nodes run in containers or as processes. */
export const clusterKinds = ['auto', 'docker', 'process'] as const;
export const clusterOption = (): Option =>
  new Option('--cluster <kind>', 'where nodes run').choices(clusterKinds).default('auto');

/** The `RAFT_` variables of the contract that the user may set. The lab sets all others. */
const userVariables = ['RAFT_TRACE', 'RAFT_RPC'];

/** Collects `--env NAME=VALUE`, which may be given several times. */
export function environmentEntry(
  text: string,
  before: Readonly<Record<string, string>>,
): Record<string, string> {
  const [, name, value] = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined) throw usage(`--env takes NAME=VALUE, not "${text}".`);
  if (name.startsWith('RAFT_') && !userVariables.includes(name))
    throw usage(
      `--env cannot set ${name}. The only RAFT_ variables (docs/reference/contract.md) that you can set are ${userVariables.join(' and ')}.`,
    );
  if (Object.hasOwn(before, name) && before[name] !== value)
    throw usage(`--env gives ${name} two values. Remove one of them.`);
  return { ...before, [name]: value };
}
