/**
 * Validates a user's adapter before a test run starts, so that invalid settings are never written into the
 * test plan.
 */
import { inspect, types } from 'node:util';
import * as z from 'zod';
import { localReads } from '../formats/history/history.ts';
import { usage } from '../support/lab-error.ts';
import { protocolNames } from './protocols/known-protocols.ts';
import type { Adapter } from './adapter.ts';
import { needsTransparentLinks } from './addressing.ts';

const required = ['launch', 'read', 'write'] as const;
/**
 * The upper limit for an adapter's timeouts. It must be far below one day, the longest duration that a test
 * plan accepts, because a fault lasts a multiple of the election timeout.
 */
const timeMsMax = 600_000;

const method = z.custom((value) => typeof value === 'function', 'a function');
const flag = z.boolean('true or false');
const milliseconds = z.int(`whole milliseconds from 1 to ${timeMsMax}`).min(1).max(timeMsMax);
const times = z
  .object(
    { heartbeatMs: milliseconds, electionMs: z.tuple([milliseconds, milliseconds], '[shortest, longest]') },
    'an object such as { heartbeatMs: 50, electionMs: [150, 300] }',
  )
  .refine(({ electionMs: [min, max] }) => min <= max, {
    path: ['electionMs'],
    error: 'the shortest timeout first',
  })
  .refine(({ heartbeatMs, electionMs: [min] }) => heartbeatMs < min, {
    path: ['heartbeatMs'],
    error: 'less than the shortest election timeout',
  });
const protocolName = z.enum(protocolNames, `one of ${protocolNames.join(', ')}`);
const byte = z.int('a number from 0 to 255').min(0).max(255);
const protocolOptions = z
  .object({
    library: z.literal('hashicorp-raft', '"hashicorp-raft", the only peer protocol with options'),
    firstByte: byte.optional(),
    tls: z.object({}, '{ ca, cert, key }').optional(),
    byteBeforeTls: byte.optional(),
  })
  .refine(({ tls, byteBeforeTls }) => tls !== undefined || byteBeforeTls === undefined, {
    path: ['tls'],
    error: '{ ca, cert, key }, because byteBeforeTls is set',
  });
const extraPorts = z
  .array(
    z.string('a name').regex(/^[a-z]\w*$/i, 'a name of letters, digits and underscores'),
    'a list of names',
  )
  .refine((names) => new Set(names).size === names.length, 'distinct names');
const members = z
  .object(
    {
      startsFirst: flag,
      rejoin: z.enum(['empty', 'with-data', 'never'], '"empty", "with-data" or "never"'),
      needs: z.record(z.string(), z.string('a reason'), "an object such as { n1: 'the reason' }"),
      list: method,
      add: method,
      promote: method,
      remove: method,
      set: method,
    },
    'an object such as { add, remove }',
  )
  .partial()
  .refine(({ remove, set }) => (remove ?? set) !== undefined, { path: ['remove'], error: 'a function' });
const optionalFields = z.object({
  times: times.optional(),
  startMs: milliseconds.optional(),
  acknowledgesUnflushed: flag.optional(),
  inMemory: flag.optional(),
  survivesPartialPartitions: flag.optional(),
  localReads: z.enum(localReads.options, '"all" or "followers"').optional(),
  links: z.enum(['transparent', 'assigned'], '"transparent" or "assigned"').optional(),
  ports: method.optional(),
  localhost: flag.optional(),
  nodes: z.int('a number from 1 to 15').min(1).max(15).optional(),
  startsInOrder: flag.optional(),
  join: method.optional(),
  dispose: method.optional(),
  compareAndSet: method.optional(),
  append: method.optional(),
  status: method.optional(),
  extraPorts: extraPorts.optional(),
  prepareNode: method.optional(),
  afterStart: method.optional(),
  tls: z.object({}, '{ ca, cert, key }').optional(),
  prepareCluster: method.optional(),
  transfer: method.optional(),
  snapshot: method.optional(),
  maintain: method.optional(),
  digest: method.optional(),
  snapshotInstallLine: z.custom((value) => types.isRegExp(value), 'a regular expression').optional(),
  members: members.optional(),
});

/**
 * Returns the adapter if it is valid.
 * @param name identifies the adapter in the error message
 * @throws LabError `usage`
 */
export function checkAdapter(adapter: Partial<Adapter> | undefined, name: string): Adapter {
  const missing = required.filter((field) => typeof adapter?.[field] !== 'function');
  if (missing.length > 0)
    throw usage(
      `${name} does not provide a complete "adapter". Missing methods: ${missing.join(', ')}. docs/reference/adapter.md has a template.`,
    );
  const wire = typeof adapter?.wire === 'object' ? protocolOptions : protocolName;
  const issues = optionalFields.extend({ wire: wire.optional() }).safeParse(adapter).error?.issues ?? [];
  if (adapter?.links === 'assigned' && needsTransparentLinks(adapter))
    throw usage(
      `${name} sets "ports", "extraPorts" or "localhost", which need transparent links. Remove "links".`,
    );
  if (issues.length === 0) return adapter as Adapter;
  const lines = issues.map(({ path, message }) => {
    const found = path.reduce<unknown>((value, key) => (value as Record<PropertyKey, unknown>)[key], adapter);
    const shown = typeof found === 'string' ? JSON.stringify(found) : inspect(found, { depth: 0 });
    return `  ${path.join('.')}: expected ${message}, found ${shown}\n`;
  });
  throw usage(
    `${name} is not a valid adapter:\n${lines.join('')}docs/reference/adapter.md describes its fields.`,
  );
}
