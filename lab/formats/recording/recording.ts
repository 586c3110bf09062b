/** What a student's nodes did in a failed test, event by event. It comes from a replay in virtual time. */
import type { NodeId } from '../history/history.ts';

/** JSON. A map is an object, and a set is an array. What JSON lacks is `{ "$": text }`, such as `{ "$": "NaN" }`. */
export type Value = null | boolean | number | string | readonly Value[] | Fields;
export interface Fields {
  readonly [name: string]: Value;
}

/** The name of a node's field, and then the keys or positions within it. */
export type FieldPath = readonly string[];

/** `file` is the name of one of the student's files, without its folder. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

export interface ExecutedLine extends SourceLine {
  /** The number of the student's functions that were waiting for the one with this line. */
  readonly depth: number;
  /** For the condition of an `if` or a `while`: whether it was true. */
  readonly held?: boolean | undefined;
  /** For a `return` with a value: that value, or its first parts. */
  readonly returned?: Value;
}

/** Something that a node did while it handled an event. */
export interface Caused {
  /** The line that did it, if that is known. */
  readonly at?: SourceLine | undefined;
  /** The position of the line `at` in the event's `lines`, if they are in order. */
  readonly position?: number | undefined;
}

/** A change of a field. Without a value, it removes a key, or the end of an array from that position. */
export interface Write extends Caused {
  readonly path: FieldPath;
  readonly value?: Value;
}

/** `message` is an RPC of docs/reference/rpc.md. A request's `id` is its response's `re`. */
interface PeerMessage {
  readonly kind: 'request' | 'response';
  readonly peer: string;
  readonly message: Fields;
}

export type Input =
  /** A node has no fields before a `start`, or after a `stop`. `journal` has the last records that a guest got. */
  | { readonly kind: 'start'; readonly journal?: readonly Value[] }
  | { readonly kind: 'stop' | 'pause' | 'resume' | 'timer' }
  | PeerMessage
  /** `operation` is `read`, `write`, `change`, `snapshot` or `timeout`, as in docs/reference/simulation-protocol.md. */
  | {
      readonly kind: 'client';
      readonly client: number;
      readonly operation: string;
      readonly details: Fields;
    };

export type Output = Caused &
  (
    | PeerMessage
    | { readonly kind: 'reply'; readonly client: number; readonly status: number; readonly body: Value }
    | { readonly kind: 'disk'; readonly operation: 'append' | 'flush' | 'rewrite'; readonly data?: Value }
    /** What course code has sent on `applyCh`. */
    | { readonly kind: 'apply'; readonly data: Value }
  );

export interface RecordedEvent {
  readonly node: NodeId;
  /** On the clock of the failure's other evidence: a run's history, or a test case's transcript. */
  readonly atNs: number;
  readonly input: Input;
  readonly lines: readonly ExecutedLine[];
  readonly writes: readonly Write[];
  readonly outputs: readonly Output[];
  readonly prints: readonly string[];
  /** The node's `GET /status` after the event. Only TypeScript and Python report it, and only if it has changed. */
  readonly status?: Fields | undefined;
  readonly exception?: (Caused & { readonly message: string }) | undefined;
  /** Set for the last of several timers in a row that ran the same lines, and did nothing: their number. */
  readonly repeats?: number;
}

/** A line of another function, which may have caused what the marked line did. */
export interface Lead extends Caused {
  /** Whether the line returned a value, wrote `path`, sent a message that led here, or only ran. */
  readonly kind: 'result' | 'writer' | 'sender' | 'ran';
  readonly at: SourceLine;
  /** Undefined if it ran before the first of `events`. */
  readonly event?: number | undefined;
  readonly path?: FieldPath;
}

/** Where a reader should start. It is a suggestion, and never part of a verdict. */
export interface Mark extends Caused {
  /** A position in `events`. */
  readonly event: number;
  /** The fields that the line read, or that its event had changed, the likeliest cause first. */
  readonly values: readonly FieldPath[];
  /** What the recording shows there, as a sentence without its full stop. */
  readonly reason?: string | undefined;
  /** What to read next, the likeliest cause first. */
  readonly leads?: readonly Lead[] | undefined;
}

export interface Recording {
  readonly sources: readonly { readonly file: string; readonly text: string }[];
  /** `ordered`: each statement, as it ran. `unordered`: some or all of the lines that ran. */
  readonly lines: 'ordered' | 'unordered';
  /** Set if the first events were left out: the writes that give each running node its fields before `events`. */
  readonly earlier?: Readonly<Record<NodeId, readonly Write[]>>;
  readonly events: readonly RecordedEvent[];
  readonly mark?: Mark | undefined;
}

export function isSameLine(a: SourceLine | undefined, b: SourceLine | undefined): boolean {
  return a !== undefined && a.file === b?.file && a.line === b.line;
}
