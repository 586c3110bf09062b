import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Topic } from '../../scenario/topics.ts';
import type { Harm, EarlyEnd } from '../clocked/harm.ts';
import type { SimulatedRun } from '../simulator/simulator.ts';
import type { Attribution, Layer } from './layer.ts';

export interface HarmOfTopic extends Attribution {
  readonly harm: Harm;
  /** The last topic that the run needs. */
  readonly needs: Topic;
}

/** What a counterexample is charged to. */
export interface Blame extends HarmOfTopic {
  /** Set if an earlier test has shown the same harm in the same topic. Only that one is shrunk. */
  readonly isRepeat: boolean;
  /** Set for a service's test with snapshots, if the service does the same harm without them. */
  readonly isOfEarlierPart?: true | undefined;
}

/** A run of only the program's own nodes that shows harm, and repeats exactly. */
export type Counterexample = Blame &
  (
    | {
        readonly scenario: Scenario;
        readonly events: readonly string[];
        readonly location: SourceLocation | undefined;
        readonly logs: NodeLogs;
        /** The recording's mark is the event at which the harm shows. A repeat has none. */
        readonly recording?: Recording | undefined;
        /** For each sentence of `events`, how many events of the recording come before it. */
        readonly positions?: readonly number[];
      }
    | { readonly run: SimulatedRun }
  );

export interface ShrunkTrial extends Blame {
  /** Undefined if the test is a search. */
  readonly scenario?: Scenario;
  /** Records the run. The line at which its report opens depends on the layer at fault. */
  explain(layer?: Layer): Promise<Counterexample>;
}

/** The first run of a test. */
export interface Trial extends EarlyEnd {
  readonly work: number;
  /** The lines that ran, unless the test is a search. */
  readonly scenario?: Scenario;
  /** Why the run did not reach the state that its test is about. */
  readonly miss?: string | undefined;
  /** Call it only for a run with harm. For a service, `layer` is the one at fault. */
  shrink(harm: Harm, isKnown: (found: HarmOfTopic) => boolean, layer?: Layer): Promise<ShrunkTrial>;
}

/** No further run of one test's shrinking begins after this much work. */
export const shrinkWorkMax = 3e8;
