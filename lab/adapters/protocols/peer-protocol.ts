/**
 * The interface for encoding and decoding the peer messages of a Raft library. Its implementations are
 * independent of the test cases, and are listed in `known-protocols.ts`.
 */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';

export interface PeerProtocol {
  /** The TLS settings, if connections are encrypted. */
  readonly tls?: SecureContextOptions | undefined;
  /** The unencrypted byte that precedes the TLS handshake. */
  readonly byteBeforeTls?: number | undefined;
  /**
   * Whether responses carry no ID and must therefore arrive in the order of their RPCs. If so, the lab must
   * close the connection when it drops a message, or later responses would be matched to the wrong RPCs.
   */
  readonly respondsInOrder: boolean;
  /** The bytes that start each connection. */
  readonly greeting: Buffer;
  /** Whether later RPCs need a new connection. */
  endsConnection?(call: Call): boolean;
  /**
   * Returns the codec for one connection.
   * @param hasBegun whether the connection's `greeting` bytes have already been sent
   */
  open(ends: Ends, hasBegun?: boolean): ConnectionCodec;
}

/** The two ends of a connection: `from` opened it and sends RPCs, and `to` responds. */
export interface Ends {
  readonly from: NodeId;
  readonly to: NodeId;
}

/**
 * The codec for one connection. Its read methods accept arbitrary chunks and return the complete messages.
 * They throw a descriptive error on invalid data.
 */
export interface ConnectionCodec {
  /** Whether the connection belongs to another protocol of a shared port. It then yields no messages. */
  readonly isOtherProtocol?: boolean;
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
  /** The `id` of the RPC to which this is the response. */
  readonly re: number;
  readonly response: RpcResponse;
}

type UntranslatableCode = 'snapshot-members' | 'joint-change' | 'self-removal' | 'demotion' | 'unmapped';

/**
 * Thrown if a test case sends an RPC that the node's peer protocol cannot express, or if the node reports
 * that it cannot map a message to that protocol (`unmapped`). The error message gives the reason.
 */
export class Untranslatable extends Error {
  override readonly name = 'Untranslatable';
  readonly code: UntranslatableCode;

  constructor(code: UntranslatableCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Reports bytes from the node under test that are not valid in its peer protocol, as the lab knows it. */
export class Undecodable extends Untranslatable {
  constructor(peer: NodeId, problem: string) {
    super('unmapped', `the lab cannot decode a message to ${peer}: ${problem}`);
  }
}

export function isUnmapped(error: unknown): error is Untranslatable {
  return error instanceof Untranslatable && error.code === 'unmapped';
}
