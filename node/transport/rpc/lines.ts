/** The lines of `docs/rpc.md` as this node writes them. Fields and calls of its own are marked. */
import type { Position } from '../../core/entry.ts';
import type { LogIndex, NodeId, Term } from '../../core/ids.ts';
import type { RefusalReason } from '../../core/messages.ts';

export type RpcEntry =
  | { readonly term: Term; readonly command: unknown }
  | { readonly term: Term; readonly configuration: RpcConfiguration };

export interface RpcConfiguration {
  /** The configuration's place in the log; sent with a snapshot. */
  readonly index?: LogIndex;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly joint: { readonly outgoing: readonly NodeId[] } | null;
  /** Own: see `core/configuration.ts`. */
  readonly learnersNext?: readonly NodeId[];
  readonly removed?: readonly NodeId[];
}

/** The fields of every request. */
export interface RequestHead {
  readonly id: number;
  readonly from: NodeId;
  readonly term: Term;
}

export type RpcRequest = RequestHead &
  (
    | {
        readonly type: 'RequestVote';
        readonly lastLogIndex: LogIndex;
        readonly lastLogTerm: Term;
        readonly preVote?: boolean;
        readonly transfer?: boolean;
        /** Own: the last entry that the candidate knows to be committed. */
        readonly committed?: Position;
      }
    | {
        readonly type: 'AppendEntries';
        readonly prevLogIndex: LogIndex;
        readonly prevLogTerm: Term;
        readonly entries: readonly RpcEntry[];
        readonly leaderCommit: LogIndex;
      }
    | {
        readonly type: 'InstallSnapshot';
        readonly lastIncludedIndex: LogIndex;
        readonly lastIncludedTerm: Term;
        readonly configuration: RpcConfiguration;
        readonly offset: number;
        readonly data: string;
        readonly done: boolean;
      }
    | { readonly type: 'TimeoutNow' | 'ReadIndex' }
    /** Own: a client's command for the leader. It has no answer; a refusal is a call, too. */
    | {
        readonly type: 'Forward';
        readonly incarnation: number;
        readonly attempt: number;
        readonly command: unknown;
      }
    | {
        readonly type: 'ForwardRefused';
        readonly incarnation: number;
        readonly attempt: number;
        readonly reason: RefusalReason;
      }
  );

/** The fields of an answer follow from the request that it answers. */
export interface RpcAnswer {
  /** The `id` of the request. */
  readonly re: number;
  readonly term: Term;
  readonly voteGranted?: boolean;
  readonly success?: boolean;
  readonly matchIndex?: LogIndex;
  readonly nextOffset?: number;
  readonly index?: LogIndex | null;
  /** Own, in refusals of entries: the logs agree at most up to here. */
  readonly hint?: Position;
  /** Own, in votes: the last entry that the voter knows to be committed. */
  readonly committed?: Position;
}

export type RpcLine = RpcRequest | RpcAnswer;
