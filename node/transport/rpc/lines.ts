/**
 * The JSON messages of `docs/reference/rpc.md` as this node sends them, one per line. A comment that starts with
 * "Extension" marks a field or request that this node adds to the protocol.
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
  /** Extension to `docs/reference/rpc.md`: `learnersNext` and `removed` are explained in `core/configuration.ts`. */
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
        /** Extension to `docs/reference/rpc.md`: the index and term of the candidate's last committed entry. */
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
     * Extension to `docs/reference/rpc.md`: forwards a client command to the leader. This request has no response. To
     * refuse it, the receiver sends a `ForwardRefused` request.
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
  /**
   * Extension to `docs/reference/rpc.md`: when AppendEntries is rejected, the last entry at which the logs could match.
   */
  readonly hint?: Position;
  /** Extension to `docs/reference/rpc.md`: in a RequestVote response, the voter's last committed entry. */
  readonly committed?: Position;
}

export type RpcLine = RpcRequest | RpcResponse;
