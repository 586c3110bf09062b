/** One message or event of a test case: the entry that reports show, and the line that links it to others. */
import type { EndpointResponse } from '../../adapters/endpoint.ts';
import type { MessageCategory } from '../../explain/diagram/moment.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import type { CaseEvent, CitedEvents, ClientRequest } from './citations.ts';
import type { KnownState } from './known-state.ts';
import { realNode } from './settings.ts';

export interface TranscriptEntry {
  readonly atMs: number;
  /** The name of a node, or "client". */
  readonly from: string;
  readonly to: string;
  /** A description: "AppendEntries term 21, after 3 (term 20), [x = one] of term 21, commit 3". */
  readonly says: string;
  /** `call` is an RPC, `request` comes from a client, and `'answer'` is the response to either. */
  readonly kind: 'call' | 'answer' | 'request' | 'event';
  readonly topic: MessageCategory;
  /** True for a pre-vote request or its response. */
  readonly isPreVote?: true;
  /** True if the harness dropped the message. */
  readonly isLost?: true;
  /** True for a message whose entries are overwritten later, and for the message that overwrites them. */
  readonly isOverwrite?: true;
  /** The state of the nodes after this entry. `rules.json` does not store it. */
  readonly nodes?: readonly KnownState[] | undefined;
}

/** A transcript, and the lines that prove how its test case has ended (`citations.ts`). */
export interface CitedTranscript {
  readonly transcript: readonly TranscriptEntry[];
  /** The indexes of the key lines, in order. No shortened transcript omits them. */
  readonly events: readonly number[];
  /** The index of the key line that shows the violation, if the node sent one. */
  readonly witness?: number | undefined;
}

export const noTranscript: CitedTranscript = { transcript: [], events: [] };

/** What a line describes. A response also has the `call` or the `operation` of its request. */
export interface LineContent {
  readonly call?: Call | undefined;
  readonly response?: RpcResponse | undefined;
  readonly operation?: ClientRequest | undefined;
  readonly outcome?: ClientOutcome | EndpointResponse | undefined;
  /** Whether `outcome` is a success. */
  readonly isServed?: boolean;
  /** For a response: the line of its request. */
  readonly request?: Line | undefined;
  /** For a message of the node: the events that its content came from. */
  readonly origins?: CitedEvents;
}

export interface Line extends LineContent {
  readonly entry: TranscriptEntry;
  /** Counts the lines of a test case. */
  readonly position: number;
  /** Set for a heartbeat, or a response to one, that tells nothing new. */
  readonly isRoutine: boolean;
  /** The line whose entries this one overwrites. */
  readonly overwrites: Line | undefined;
  /** The line itself and, for a request of the node, its copies to the other peers. */
  readonly broadcast: readonly Line[];
  /** For a request: the line of its response. */
  reply?: Line;
}

export const eventIn = ({ call, response, operation, outcome }: LineContent): CaseEvent | undefined =>
  outcome ?? response ?? call ?? operation;

export const isInput = ({ entry }: Line): boolean => entry.to === realNode && entry.kind !== 'event';
