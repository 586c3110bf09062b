/**
 * The interface of a translator of a library's messages; `wire-for.ts` lists the translators. They know nothing of the
 * questions that are asked with these messages.
 */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../formats/history/history.ts';
import type { Answer, Call } from '../../formats/history/rpc.ts';

export interface Wire {
  /** With these the connections are encrypted. */
  readonly tls?: SecureContextOptions | undefined;
  /** Whether a connection answers its calls one after another, so that a message is lost only together with it. */
  readonly answersInOrder: boolean;
  /** The bytes with which each connection begins. */
  readonly greeting: Buffer;
  /** @param hasBegun whether the first bytes have passed already */
  open(ends: Ends, hasBegun?: boolean): WireConnection;
}

/** `from` has dialled and calls, `to` answers. */
export interface Ends {
  readonly from: NodeId;
  readonly to: NodeId;
}

/**
 * One connection. Its readers take bytes as they come, and return the messages that are whole. They throw an error
 * that names what is wrong with the others.
 */
export interface WireConnection {
  readCalls(bytes: Buffer): readonly WireCall[];
  readAnswers(bytes: Buffer): readonly WireAnswer[];
  /**
   * Returns undefined for a call that the protocol does not have.
   * @param isHeartbeat whether the leader only shows that it is there, which some libraries say in another way
   */
  writeCall(id: number, call: Call, isHeartbeat: boolean): Buffer | undefined;
  writeAnswer(re: number, answer: Answer): Buffer;
}

export interface WireCall {
  readonly id: number;
  /** As it came. */
  readonly bytes: Buffer;
  readonly call: Call;
}

export interface WireAnswer {
  /** The `id` of the call. */
  readonly re: number;
  readonly answer: Answer;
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
