/** The options of `raft-lab sim`. */
import { describeNode } from '../cluster/node-spec.ts';
import type { FaultKind } from '../formats/plan/plan.ts';
import { simDefaults, type SimRunOptions } from '../sim/sim-plan.ts';
import { labCommand } from '../support/lab-command.ts';

export interface SimCommandOptions {
  readonly seeds: number;
  readonly firstSeed: number;
  readonly seed?: number;
  readonly reference?: boolean;
  readonly mutant?: string;
  readonly variant?: string;
  readonly blackBox: boolean;
  readonly mutants: boolean;
  readonly resume: boolean;
  readonly table?: string;
  readonly power: boolean;
  readonly rules: boolean;
  readonly variants: boolean;
  readonly sample?: number;
  readonly only?: string;
  readonly mine: boolean;
  readonly figures?: string;
  readonly nodes: number;
  readonly time: number;
  readonly rate: number;
  readonly workers: number;
  readonly out: string;
  readonly json: boolean;
  readonly verbose: boolean;
  readonly course?: string;
  readonly hint?: string;
  readonly env: Readonly<Record<string, string>>;
  /** The duration of a search, in milliseconds. */
  readonly for?: number;
  readonly nemesis?: readonly FaultKind[];
  readonly plan?: string;
  readonly reliable?: boolean;
  readonly goTest?: string;
  readonly stalls: boolean;
  readonly shrink: boolean;
}

export const msPerSecond = 1_000;

export function runOptions({ nodes, time, rate }: SimCommandOptions): Omit<SimRunOptions, 'seed'> {
  return { nodes, durationMs: time * msPerSecond, rate };
}

/** Names the reference node, with its mutant or variants, for a verdict. */
export function describeReference({ mutant, variant }: SimCommandOptions): string {
  return describeNode({ program: { kind: 'reference', mutant, variant } });
}

/** Returns the command that reproduces the run of one seed. */
export function replayCommand(options: SimCommandOptions, seed: number): string {
  const { mutant, variant } = options;
  const flag = (name: string, value: number, defaultValue: number) =>
    value === defaultValue ? [] : [`${name} ${value}`];
  return [
    `${labCommand} sim --seed ${seed}`,
    ...((mutant ?? variant) === undefined ? ['--reference'] : []),
    ...(mutant === undefined ? [] : [`--mutant ${mutant}`]),
    ...(variant === undefined ? [] : [`--variant ${variant}`]),
    ...flag('--nodes', options.nodes, simDefaults.nodes),
    ...flag('--time', options.time, simDefaults.durationMs / msPerSecond),
    ...flag('--rate', options.rate, simDefaults.rate),
  ].join(' ');
}
