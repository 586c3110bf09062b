/** What the page and the worker that runs a student's node say to each other. */
import type { HistoryEvent, NodeId } from '../../../../formats/history/history.ts';
import type { DiagramMark } from '../../../../explain/diagram/moment.ts';
import type { SourceStep } from '../../../../explain/story/source-story.ts';
import type { MomentEvent } from '../../../../sim/moment-frame.ts';
import type { Print } from '../../../../formats/recording/program-run.ts';
import type { PlaygroundAction, Setup, TimedAction } from '../actions.ts';
import type { Alerts } from '../manual-run.ts';

/** Something that is wrong with the node, other than a violation of a rule. */
export interface NodeProblem {
  /** After `stopped` and `stuck`, the experiment cannot go on. */
  readonly kind: 'crash' | 'invalidStatus' | 'invalidMessage' | 'stopped' | 'stuck';
  readonly node?: NodeId;
  readonly atNs: number;
  readonly message: string;
  readonly location?: Pick<SourceStep, 'file' | 'line' | 'excerpt'> | undefined;
}

export interface LiveUpdate {
  readonly nowNs: number;
  readonly digest: string;
  readonly alerts: Alerts;
  readonly problems: readonly NodeProblem[];
  /** Whether the monitor's evidence is incomplete, so that it cannot check the rules. */
  readonly isUnchecked: boolean;
  readonly features: readonly string[];
  /** These lists have only what is new. */
  readonly events: readonly { readonly event: MomentEvent; readonly atNs: number }[];
  readonly marks: readonly DiagramMark[];
  readonly requests: readonly HistoryEvent[];
  readonly prints: readonly Print[];
}

export type LiveRequest =
  | { readonly kind: 'load'; readonly code: unknown; readonly passedStep: string | undefined }
  /** Replaces the worker's experiment. */
  | { readonly kind: 'open'; readonly setup: Setup; readonly acts: readonly TimedAction[] }
  /** Performs the actions, and then advances the time. A step ends early when a message is sent, delivered or lost. */
  | {
      readonly kind: 'run';
      readonly acts: readonly PlaygroundAction[];
      readonly untilNs: number;
      readonly isStep: boolean;
    };

export interface LiveResponse {
  readonly progress?: LiveUpdate;
  readonly error?: Pick<NodeProblem, 'message' | 'location'>;
  /** Whether the error is in the student's code, so that the worker can keep its interpreter. */
  readonly isUsable?: boolean;
}

/** One side of the channel between a page and its worker. */
export interface Port {
  postMessage(message: unknown): void;
  addEventListener(type: 'message' | 'error', listener: (event: object) => void): void;
}
