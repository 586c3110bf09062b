/** What the script of the step-by-step view gets. It is plain JSON. */
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { NodeFields, StepMark } from '../../explain/story/story.ts';
import type { Text } from '../../explain/story/text.ts';

export type Quote = Pick<SourceLocation, 'file' | 'line' | 'excerpt'>;

/** A sentence of a story or a transcript. Without a recording, these are all the events that the view has. */
export interface Caption {
  readonly sentence: Text;
  readonly atNs?: number | undefined;
  readonly mark?: StepMark | undefined;
  /** Set if it causes or shows the failure. */
  readonly isKey?: boolean | undefined;
  /** The recorded event that it describes. Without one, it gets a row of its own. */
  readonly event?: number | undefined;
  /** The number of recorded events before that row. By default, those up to `atNs`, or else all. */
  readonly position?: number | undefined;
  readonly quote?: Quote | undefined;
  readonly printed?: readonly string[] | undefined;
  /** What the nodes had reported by then. */
  readonly nodes?: readonly NodeFields[] | undefined;
  /** HTML from the `markup` template. */
  readonly diagram?: string | undefined;
}

export interface ViewData {
  readonly captions: readonly Caption[];
  readonly recording?: Recording | undefined;
  readonly location?: SourceLocation | undefined;
  /** Says where the `nodes` of the captions come from. */
  readonly stateNote?: Text | undefined;
  /** The indexes in their logs that the evidence names, the most important first. */
  readonly marked?: readonly number[] | undefined;
}

/** Returns the position of the marked event if that threw an exception, or else of the first that did, or -1. */
export function thrownAt({ events, mark }: Recording): number {
  if (mark !== undefined && events[mark.event]?.exception !== undefined) return mark.event;
  return events.findIndex(({ exception }) => exception !== undefined);
}
