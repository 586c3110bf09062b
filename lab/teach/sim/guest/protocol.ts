/** The events and effects of `docs/reference/simulation-protocol.md`. A _guest_ is a node that implements this protocol. */
import * as z from 'zod';
import type { EndpointRequest } from '../../../adapters/endpoint.ts';
import type { Fields, Value } from '../../../formats/recording/recording.ts';
import { parseJson } from '../../../support/parse-json.ts';

/** An event for a guest, without its field `now`. */
export type GuestEvent = { readonly event: string } & Readonly<Record<string, unknown>>;

/** What comes before this character in a guest's output is a print. */
export const responseMark = '\x1e';

const stack = z.string().optional();
const position = z.int().nonnegative().nullish();
const cause = { stack, position };
/** `z.record` would copy each message. */
const fields = z.custom<Fields>(
  (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
  'expected an object',
);

const effectSchema = z.discriminatedUnion('effect', [
  z.object({ effect: z.literal('send'), to: z.string(), message: fields, ...cause }),
  z.object({ effect: z.literal('respond'), message: fields.nullish(), ...cause }),
  z.object({ effect: z.literal('reply'), client: z.int(), status: z.int(), body: z.unknown(), ...cause }),
  z.object({ effect: z.literal('append'), record: z.unknown(), ...cause }),
  z.object({ effect: z.literal('flush'), ...cause }),
  z.object({ effect: z.literal('rewrite'), records: z.array(z.unknown()), ...cause }),
]);
export type Effect = z.infer<typeof effectSchema>;

const responseSchema = z.object({
  effects: z.array(effectSchema),
  trace: z
    .object({
      changes: z
        .array(z.object({ variable: z.string(), value: z.string(), stack, since: stack }))
        .default([]),
      lines: z.array(z.string()).default([]),
      fields: fields.optional(),
      statements: z.array(z.string()).optional(),
      writes: z
        .array(z.object({ path: z.array(z.string()).min(1), value: z.custom<Value>().optional(), position }))
        .optional(),
      returns: z
        .array(z.object({ position: z.int().nonnegative(), value: z.custom<Value>().default(null) }))
        .optional(),
      status: fields.optional(),
      threw: z.object({ position }).optional(),
    })
    .optional(),
  /** Only the playground reads it. */
  state: z.unknown().optional(),
});
export type GuestResponse = z.infer<typeof responseSchema>;

const compiledResponseSchema = z.compile(responseSchema);

const quotedMax = 80;

/** Adds the field `now` as text, which is several times as fast as copying the event. */
export function formatEvent(event: GuestEvent, nowMs: number): string {
  const opened = event.event === 'tick' ? '{"event":"tick"' : JSON.stringify(event).slice(0, -1);
  return `${opened},"now":${nowMs}}`;
}

/** Returns the response, or what is wrong with it. */
export function parseResponse(line: string): GuestResponse | string {
  // Most events are ticks that do nothing.
  if (line === '{"effects":[]}') return { effects: [] };
  const json = parseJson(line);
  const { data, error } = compiledResponseSchema.safeParse(json);
  if (data !== undefined) return data;
  const [issue] = error.issues;
  const quoted = JSON.stringify(line.slice(0, quotedMax));
  return json === undefined ? `${quoted} is not JSON` : `${issue?.path.join('.')}: ${issue?.message}`;
}

/**
 * Translates a request of the lab's own clients, which is always well-formed. Only a real node's HTTP server gets
 * the others. Returns the type of the problem if the protocol has no event for the request.
 */
export function clientEvent({
  method,
  path,
  headers = {},
  body,
}: EndpointRequest): GuestEvent | 'unsupported' | 'precondition-required' {
  // Most requests are the observer's polls.
  if (path === '/status') return { event: 'status' };
  const header = (name: string): string | undefined =>
    Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
  const json = (body === undefined ? {} : (parseJson(body) ?? {})) as Readonly<Record<string, unknown>>;
  const [route = ''] = path.split('?');
  const [, encodedKey, cas] = /^\/registers\/([^/]*)(\/cas)?$/.exec(route) ?? [];
  if (encodedKey !== undefined) {
    const key = decodeURIComponent(encodedKey);
    if (method === 'GET') return { event: 'read', key };
    const [, clientId, sequence] = /^(.+)\/(\d+)$/.exec(header('idempotency-key') ?? '') ?? [];
    const operation =
      cas === undefined
        ? { op: 'write', key, value: json.value }
        : { op: 'cas', key, from: json.from, value: json.to };
    const session = clientId !== undefined && { clientId, sequence: Number(sequence) };
    return { event: 'write', command: { ...operation, ...session } };
  }
  if (route === '/membership' && method === 'PUT') {
    const etag = header('if-match');
    if (etag === undefined) return 'precondition-required';
    return { event: 'change', members: json, expectedIndex: Number(/^"(\d+)"$/.exec(etag)?.[1] ?? -1) };
  }
  return ['/status', '/membership', '/snapshot'].includes(route) ? { event: route.slice(1) } : 'unsupported';
}
