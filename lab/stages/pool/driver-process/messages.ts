/** What a pool and its driver process send each other. */
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import type { Runnable } from '../../../hosts/choose-cluster.ts';
import type { RunOutcome } from '../../../run/run.ts';
import type { LabError } from '../../../support/lab-error.ts';
import type { DrivenOptions, DrivenRun, DriverContext } from '../driver.ts';

/** The first message to the process. */
export interface DriverSetup extends Omit<DriverContext, 'logLine'> {
  readonly spec: NodeSpec;
  readonly program: Runnable;
}

export type DriverRequest =
  | { readonly kind: 'run'; readonly id: number; readonly options: DrivenOptions }
  | { readonly kind: 'cancel'; readonly id: number }
  | { readonly kind: 'stop'; readonly sparesSuspects: boolean };

export type SentError = Pick<LabError, 'code' | 'message'>;

interface SentRun extends Omit<DrivenRun, 'outcome'> {
  readonly outcome: Omit<RunOutcome, 'failure' | 'removed'>;
  readonly failure: SentError | undefined;
}

export type DriverReport =
  | { readonly kind: 'load'; readonly admits: boolean; readonly isSaturated: boolean }
  | { readonly kind: 'line'; readonly line: string }
  | { readonly kind: 'ended'; readonly id: number; readonly run: SentRun }
  | { readonly kind: 'threw'; readonly id: number; readonly error: SentError };
