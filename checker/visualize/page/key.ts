/** A key and its operations, as the page shows them. */
import type { Outcome } from '../../operation.ts';
import type { KeyData } from '../key-data.ts';

/** One operation. */
export interface Bar {
  readonly id: number;
  readonly process: number;
  readonly call: number;
  readonly end: number;
  readonly text: string;
  readonly key: Key;
  readonly isRefused: boolean;
  /** Selects the colour: the outcome, or the operation's role in a violation. */
  kind: Outcome | 'core' | 'support';
  isBounding?: true;
  /** The position in the linearization, from 1. */
  number?: number;
  /** The linearization point. */
  point?: number;
}

export type Lane = readonly Bar[];

export interface Key extends Pick<KeyData, 'key' | 'verdict' | 'reason' | 'anomaly' | 'sentence' | 'states'> {
  readonly until: number;
  operations: readonly Bar[];
  order: readonly Bar[];
  core: readonly Bar[];
  breaking: Bar | undefined;
  lanes: readonly Lane[];
  /** The order in which the arrow keys visit the operations. Those not in the linearization come last. */
  sequence: readonly Bar[];
  /** The linearization steps at which the state changes, with their times. The first entry is the initial state. */
  turns: readonly { readonly place: number; readonly point: number }[];
  /** The checkpoints of `stateAfter`. */
  readonly remembered: string[];
  canvas?: HTMLCanvasElement;
  isOnScreen?: boolean;
}
