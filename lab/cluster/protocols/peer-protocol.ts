/**
 * The interface of a codec for a library's peer messages. `known-protocols.ts` lists the implementations.
 * Codecs are independent of the test cases that use them.
 */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';

export interface PeerProtocol {
  /** The TLS settings, if connections are encrypted. */
  readonly tls?: SecureContextOptions | undefined;
  /**
   * Whether responses are matched to RPCs by order. If so, a message can be lost only together with its
   * connection.
   */
  readonly respondsInOrder: boolean;
  /** The bytes that start each connection. */
  readonly greeting: Buffer;
  /** @param hasBegun whether the greeting has already passed */
  open(ends: Ends, hasBegun?: boolean): ConnectionCodec;
}

/** `from` has dialled and sends RPCs. `to` responds. */
export interface Ends {
  readonly from: NodeId;
  readonly to: NodeId;
}

/**
 * The codec for one connection. Its read methods accept arbitrary chunks and return the complete messages.
 * They throw a descriptive error on invalid data.
 */
export interface ConnectionCodec {
  readCalls(bytes: Buffer): readonly ParsedCall[];
  readResponses(bytes: Buffer): readonly ParsedResponse[];
  /**
   * Returns undefined if the protocol does not have this RPC.
   * @param isHeartbeat whether the RPC is a pure heartbeat, which some libraries encode differently
   */
  writeCall(id: number, call: Call, isHeartbeat: boolean): Buffer | undefined;
  writeResponse(re: number, response: RpcResponse): Buffer;
}

export interface ParsedCall {
  readonly id: number;
  /** The RPC's original bytes. */
  readonly bytes: Buffer;
  readonly call: Call;
}

export interface ParsedResponse {
  /** The `id` of the RPC. */
  readonly re: number;
  readonly response: RpcResponse;
}

type UntranslatableCode = 'snapshot-members' | 'joint-change' | 'self-removal' | 'demotion';

/** Thrown if the peer protocol cannot express an RPC that a test case sends. The message gives the reason as a clause. */
export class Untranslatable extends Error {
  override readonly name = 'Untranslatable';
  readonly code: UntranslatableCode;

  constructor(code: UntranslatableCode, message: string) {
    super(message);
    this.code = code;
  }
}
