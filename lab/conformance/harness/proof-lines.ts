/** The lines of a transcript with the messages behind them, and the queries from which proofs are built. */
import type { RegisterRequest } from '@raft-lab/workloads';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { realNode } from './settings.ts';

/** What a line describes. A response has the same `call` or `operation` object as its request. */
export interface LineContent {
  readonly call?: Call | undefined;
  readonly response?: RpcResponse | undefined;
  /** A request of a client, or of the operator. */
  readonly operation?: RegisterRequest | { readonly method: string; readonly path: string } | undefined;
  readonly outcome?: object | undefined;
}

export interface ProofLine extends LineContent {
  readonly entry: {
    readonly atMs: number;
    readonly from: string;
    readonly to: string;
    readonly says: string;
    readonly kind: string;
    readonly topic: string;
    readonly isLost?: true;
  };
  /** Set for a heartbeat, or a response to one, that tells nothing new. */
  readonly isRoutine: boolean;
  /** Set for a message with which the test case tries to provoke a violation. */
  readonly isProbe: boolean;
  /** The line whose entries this one overwrites. */
  readonly overwrites?: ProofLine | undefined;
}

export type Lines = readonly ProofLine[];
export type FoundLines = readonly (ProofLine | undefined)[];
/** @param past the lines before the witness */
export type LineFinder = (past: Lines, witness: ProofLine) => FoundLines;

export const isInput = ({ entry }: ProofLine): boolean => entry.to === realNode && entry.kind !== 'event';
export const isOutput = ({ entry }: ProofLine): boolean => entry.from === realNode && entry.kind !== 'event';
export const isRequest = ({ entry }: ProofLine): boolean => entry.kind === 'call' || entry.kind === 'request';
export const isCall = (line: ProofLine, matches: (call: Call) => boolean): boolean =>
  line.entry.kind === 'call' && line.call !== undefined && matches(line.call);
export const isSnapshot = ({ type }: Call): boolean => type === 'InstallSnapshot';
export const isCommand = ({ operation }: ProofLine): boolean =>
  operation !== undefined && 'method' in operation && operation.method !== 'GET';
export const isPoll = (line: ProofLine): boolean =>
  line.operation !== undefined && 'method' in line.operation && !isCommand(line);
export const registerRequestOf = ({ operation }: ProofLine): RegisterRequest | undefined =>
  operation !== undefined && 'f' in operation ? operation : undefined;
export const termOf = ({ call, response }: ProofLine): number => (response ?? call)?.term ?? 0;
export const after = (lines: Lines, line: ProofLine | undefined): Lines =>
  line === undefined ? lines : lines.slice(lines.indexOf(line) + 1);

const isExchange = (request: ProofLine, reply: ProofLine): boolean =>
  isRequest(request) &&
  reply.entry.kind === 'answer' &&
  request.entry.from === reply.entry.to &&
  request.entry.to === reply.entry.from &&
  (request.call ?? request.operation) === (reply.call ?? reply.operation);
export const requestOf = (lines: Lines, reply: ProofLine | undefined): ProofLine | undefined =>
  reply && lines.findLast((line) => isExchange(line, reply));
export const responseTo = (lines: Lines, request: ProofLine | undefined): ProofLine | undefined =>
  request && lines.findLast((line) => isExchange(request, line));

/**
 * Adds the request of each response, and the response to each request. A request alone obliges nobody, and a response
 * alone says nothing. A response after the last of the `found` lines comes too late to matter.
 */
export function withExchanges(lines: Lines, found: FoundLines): ReadonlySet<ProofLine> {
  const keys = new Set(found.filter((line) => line !== undefined));
  const past = lines.slice(0, lines.findLastIndex((line) => keys.has(line)) + 1);
  const partners = [...keys].map((line) =>
    isRequest(line) ? responseTo(past, line) : requestOf(past, line),
  );
  return new Set([...keys, ...partners.filter((line) => line !== undefined)]);
}

/** Returns the last `count` lines that differ in their text. */
export const lastDistinct = (lines: Lines, count: number): Lines =>
  lines
    .filter(({ entry }, at) => lines.findLastIndex((line) => line.entry.says === entry.says) === at)
    .slice(-count);
export const lastOfEachPeer = (lines: Lines): Lines => [
  ...new Map(lines.map((line) => [`${line.entry.from} ${line.entry.to}`, line])).values(),
];

/** Returns the first copy of a request of the node to each peer. */
export function broadcastOf(lines: Lines, sent: ProofLine | undefined): Lines {
  return lastOfEachPeer(
    lines.filter((line) => isOutput(line) && line.entry.says === sent?.entry.says).toReversed(),
  );
}
