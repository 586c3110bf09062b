/**
 * The lines of `docs/rpc.md` as this node sends them. "Extension" marks what this node adds to the protocol.
 */
import type { Position } from '../../core/entry.ts';
import type { LogIndex, NodeId, Term } from '../../core/ids.ts';
import type { RefusalReason } from '../../core/messages.ts';

export type RpcEntry =
  | { readonly term: Term; readonly command: unknown }
  | { readonly term: Term; readonly configuration: RpcConfiguration };

export interface RpcConfiguration {
  /** The log index of the configuration. Sent only with a snapshot. */
  readonly index?: LogIndex;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly joint: { readonly outgoing: readonly NodeId[] } | null;
  /** Extension: see `core/configuration.ts`. */
  readonly learnersNext?: readonly NodeId[];
  readonly removed?: readonly NodeId[];
}

/** The fields that all requests have. */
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
        /** Extension: the candidate's last committed entry. */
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
    /**
     * Extension: forwards a client command to the leader. There is no response; a refusal is a separate
     * request.
     */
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

/** A response. Which fields it has depends on the type of the request. */
export interface RpcResponse {
  /** The `id` of the request. */
  readonly re: number;
  readonly term: Term;
  readonly voteGranted?: boolean;
  readonly success?: boolean;
  readonly matchIndex?: LogIndex;
  readonly nextOffset?: number;
  readonly index?: LogIndex | null;
  /** Extension, in a rejected AppendEntries: the logs match at most up to this position. */
  readonly hint?: Position;
  /** Extension, in a vote: the voter's last committed entry. */
  readonly committed?: Position;
}

export type RpcLine = RpcRequest | RpcResponse;
