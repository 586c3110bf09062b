/** A trial is one stage on one mutant. */
export const virtualStages = ['conformance', 'simulation', 'simulated-cluster'] as const;
/** In the order in which they run. */
export const stages = [...virtualStages, 'api', 'crash-points', 'cluster'] as const;
export type Stage = (typeof stages)[number];

/** The id of the unmutated code. */
export const control = 'control';

export interface Outcome {
  readonly outcome: 'killed' | 'passed' | 'inconclusive' | 'skipped';
  readonly detail: string;
}

export interface Measured extends Outcome {
  /** CPU time for a stage in virtual time, and elapsed time otherwise. */
  readonly seconds: number;
}

export interface Trial extends Measured {
  readonly id: string;
  readonly stage: Stage;
}

export interface VirtualTask {
  /** The folder of the lab that is measured. */
  readonly lab: string;
  readonly stage: (typeof virtualStages)[number];
  /** The file of a course mutant's WebAssembly module. Undefined for the reference node. */
  readonly wasm: string | undefined;
  readonly searchSeconds: number;
}
