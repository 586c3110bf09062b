/** What the tracks of the timeline share. */
import type { OperationIndex } from './index-operations.ts';
import type { Layout } from './layout.ts';
import type { Painter } from './painter.ts';
import type { Colours } from './theme.ts';
import type { RunData } from './unpack.ts';
import type { View } from './view.ts';

/**
 * What the user has highlighted (operations, lines of the history file, a register key and a fault), and the
 * time at the cursor.
 */
export interface TimelineState {
  highlighted: ReadonlySet<number>;
  lines: ReadonlySet<number>;
  key: number | undefined;
  fault: string | undefined;
  cursor: number;
}

export interface Timeline {
  readonly painter: Painter;
  readonly data: RunData;
  readonly layout: Layout;
  readonly index: OperationIndex;
  readonly view: View;
  readonly state: TimelineState;
  readonly isFaint: (operation: number) => boolean;
}

export type DrawTrack = (colours: Colours) => void;
