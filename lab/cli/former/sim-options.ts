/** The options of the alias `sim`. */
import type { FaultKind } from '../../formats/plan/plan.ts';
import type { SimRunOptions } from '../../sim/sim-plan.ts';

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
  /** In milliseconds. */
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

export function runOptions({ nodes, time, rate }: SimCommandOptions): Omit<SimRunOptions, 'seed'> {
  return { nodes, durationMs: time, rate };
}
