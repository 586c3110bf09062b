/** The lines that the lab and a client program exchange (docs/test/client-program.md). */
import * as z from 'zod';
import { statusSchema, type NodeId } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';

export type ClientRequest =
  | { readonly op: 'read'; readonly key: string }
  | { readonly op: 'write' | 'append'; readonly key: string; readonly value: string }
  | { readonly op: 'cas'; readonly key: string; readonly from: string | null; readonly to: string }
  | { readonly op: 'status' | 'list' | 'snapshot' | 'maintain' | 'digest' }
  | { readonly op: 'transfer'; readonly member: NodeId }
  | ChangeRequest;

export interface ChangeRequest {
  readonly op: 'add' | 'promote' | 'remove' | 'set';
  readonly member: NodeId;
  /** Where the other nodes reach the member. */
  readonly memberIp: string | undefined;
  /** Where the program reaches the member's client port. */
  readonly memberAddress: string;
  /** The voters after the change. */
  readonly voters: readonly NodeId[];
}

export const memberOperations = ['add', 'promote', 'remove', 'set', 'list'] as const;
export const clientOperations = [
  'read',
  'write',
  'cas',
  'append',
  'status',
  ...memberOperations,
  'transfer',
  'snapshot',
  'maintain',
  'digest',
] as const;
export type ClientOperation = (typeof clientOperations)[number];

/** The optional numbers in a status, besides the term. */
export const statusCounts = [
  'commitIndex',
  'appliedIndex',
  'lastLogIndex',
  'snapshotIndex',
  'snapshotsInstalled',
] as const;

/** Many languages serialize an unset field as `null` or as an empty string. */
const optionalText = z
  .string()
  .nullish()
  .transform((text) => (text === '' || text === null ? undefined : text));
const optionalCount = z.int().min(0).nullish();

const envelope = z.object({
  id: z.int(),
  ok: z.boolean(),
  error: optionalText,
  refused: z.boolean().nullish(),
});

const nothing = z.object({});
const nodes = z.array(z.string().regex(/^n[1-9]\d*$/, "expected a node's name, such as n1"));

const results = {
  read: z.object({ value: z.string().nullable() }),
  write: nothing,
  cas: z.object({ swapped: z.boolean() }),
  append: nothing,
  status: z.object({
    role: statusSchema.shape.role,
    leader: optionalText,
    term: optionalCount,
    commitIndex: optionalCount,
    appliedIndex: optionalCount,
    lastLogIndex: optionalCount,
    snapshotIndex: optionalCount,
    snapshotsInstalled: optionalCount,
  }),
  add: nothing,
  promote: nothing,
  remove: nothing,
  set: nothing,
  list: z.object({ voters: nodes.nullable(), learners: nodes.nullish() }),
  transfer: nothing,
  snapshot: nothing,
  maintain: nothing,
  digest: z.object({ hash: z.string().min(1), index: z.int().min(0) }),
};

export type ResultOf<Operation extends ClientOperation> = z.infer<(typeof results)[Operation]>;

export type ClientResponse = { readonly line: string } & (
  | { readonly ok: true; readonly result: ResultOf<ClientOperation> }
  | { readonly ok: false; readonly error: string; readonly isRefused: boolean }
);

export function isReadyLine(line: string): boolean {
  return z.object({ ready: z.literal(true) }).safeParse(parseJson(line)).success;
}

/** Returns the response, or why the line is not a response to this request. */
export function parseResponse(line: string, id: number, op: ClientOperation): ClientResponse | string {
  const json = parseJson(line);
  if (json === undefined) return 'it is not JSON';
  const head = envelope.safeParse(json);
  if (!head.success) return describeIssues(head.error);
  const { ok, error, refused } = head.data;
  if (head.data.id !== id) return `its id is not ${id}`;
  if (!ok) return { line, ok, error: error ?? 'no error was given', isRefused: refused === true };
  if (error !== undefined || refused === true) return 'it reports both a success and an error';
  const result = results[op].safeParse(json);
  return result.success ? { line, ok, result: result.data } : describeIssues(result.error);
}

function describeIssues({ issues }: z.ZodError): string {
  return issues.map(({ path, message }) => [...path, message].join(': ')).join('; ');
}
