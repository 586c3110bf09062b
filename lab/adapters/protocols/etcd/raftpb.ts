/** The fields of etcd's peer messages that the lab needs (`raft.proto` of etcd-io/raft). */
import protobuf from 'protobufjs';

const { root } = protobuf.parse(`
  syntax = "proto2";
  message Entry {
    optional uint32 type = 1;
    optional uint32 term = 2;
    optional uint32 index = 3;
    optional bytes data = 4;
  }
  message ConfChange {
    optional uint32 type = 2;
    optional uint64 nodeId = 3;
    optional bytes context = 4;
  }
  message ConfState {
    repeated uint64 voters = 1;
    repeated uint64 learners = 2;
  }
  message Metadata {
    optional bytes confState = 1;
    optional uint32 index = 2;
    optional uint32 term = 3;
  }
  message Snapshot {
    optional bytes data = 1;
    optional Metadata metadata = 2;
  }
  message Message {
    optional uint32 type = 1;
    optional uint64 to = 2;
    optional uint64 from = 3;
    optional uint32 term = 4;
    optional uint32 logTerm = 5;
    optional uint32 index = 6;
    repeated Entry entries = 7;
    optional uint32 commit = 8;
    optional Snapshot snapshot = 9;
    optional bool reject = 10;
    optional uint32 rejectHint = 11;
    optional bytes context = 12;
  }`);

/**
 * An etcd peer message. Member IDs are strings, because they are 64-bit hashes. Terms and indexes stay small
 * enough for JavaScript numbers.
 */
export interface RaftpbMessage {
  readonly type: number;
  readonly to: string;
  readonly from: string;
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly RaftpbEntry[];
  readonly commit: number;
  readonly snapshot: Snapshot | null;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context: Buffer;
}

export interface RaftpbEntry {
  readonly type: number;
  readonly term: number;
  readonly index: number;
  readonly data: Buffer;
}

export interface Snapshot {
  readonly data: Buffer;
  readonly metadata: { readonly confState: Buffer; readonly index: number; readonly term: number };
}

/** A configuration change for one member. */
export interface ConfChange {
  readonly type: number;
  readonly nodeId: string;
  /** The affected member's ID and peer URLs, as JSON. */
  readonly context: Buffer;
}

/** The configuration in a snapshot, as member IDs. */
export interface ConfState {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

export const { read: readMessage, write: writeMessage } = codecOf<RaftpbMessage>('Message');
export const { read: readConfChange, write: writeConfChange } = codecOf<ConfChange>('ConfChange');
export const { read: readEntry } = codecOf<RaftpbEntry>('Entry');
export const { read: readConfState } = codecOf<ConfState>('ConfState');

function codecOf<Value extends object>(name: string) {
  const type = root.lookupType(name);
  return {
    read: (bytes: Buffer) => type.toObject(type.decode(bytes), { longs: String, defaults: true }) as Value,
    write: (value: Partial<Value>): Buffer => Buffer.from(type.encode(type.fromObject(value)).finish()),
  };
}
