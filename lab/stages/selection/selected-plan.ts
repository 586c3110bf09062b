import type { Plan } from '../../formats/plan/plan.ts';
import type { RunOptions } from '../open-run.ts';

/** What a test is for, if that changes where it runs or what counts. */
export interface Purpose {
  /** Set for a step of the tutorial: the node may be unfinished, and must also follow the test cases' advice. */
  readonly isCheckpoint?: boolean | undefined;
  /** Set if the node's real sockets and files are under test too. */
  readonly isEndToEnd?: boolean | undefined;
}

/** One run. Its plan has the seed, and the properties by which it is judged. */
export interface SelectedPlan extends Pick<RunOptions, 'plan' | 'name' | 'fixed' | 'diskFaultsOptional'> {
  /** The plan for real time, if a slow machine needs longer limits. */
  readonly realPlan?: Plan;
  /** If set, the run is reported as one check of this name, instead of one for each property. */
  readonly checkName?: string;
}
