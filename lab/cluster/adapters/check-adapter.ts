/** Checks an adapter that a user wrote, so that a mistake in it is found before a run and not in its stored plan. */
import { inspect } from 'node:util';
import * as z from 'zod';
import { usage } from '../../support/lab-error.ts';
import { libraries } from '../protocols/wire-for.ts';
import type { Adapter } from './adapter.ts';

const required = ['launch', 'read', 'write', 'compareAndSet', 'status'] as const;
/** Plans stretch their faults with the election timeout, and hold no time longer than a day. */
const timeMsMax = 600_000;

const method = z.custom((value) => typeof value === 'function', 'a function');
const milliseconds = z.int(`whole milliseconds from 1 to ${timeMsMax}`).min(1).max(timeMsMax);
const times = z
  .object(
    { heartbeatMs: milliseconds, electionMs: z.tuple([milliseconds, milliseconds], '[shortest, longest]') },
    '{ heartbeatMs: 50, electionMs: [150, 300] } or the like',
  )
  .refine(({ electionMs: [min, max] }) => min <= max, {
    path: ['electionMs'],
    error: 'the shortest timeout first',
  })
  .refine(({ heartbeatMs, electionMs: [min] }) => heartbeatMs < min, {
    path: ['heartbeatMs'],
    error: 'less than the shortest election timeout',
  });
const wireName = z.enum(libraries, `one of ${libraries.join(', ')}`);
const wireOptions = z.object({
  library: z.literal('hashicorp-raft', '"hashicorp-raft", the only wire with options'),
  firstByte: z.int('a number from 0 to 255').min(0).max(255).optional(),
  tls: z.object({}, '{ ca, cert, key }').optional(),
});
const optionalFields = z.object({
  times: times.optional(),
  acknowledgesUnflushed: z.boolean('true or false').optional(),
  transfer: method.optional(),
  snapshot: method.optional(),
  members: z
    .object({ list: method, add: method, promote: method, remove: method }, '{ list, add, promote, remove }')
    .optional(),
});

/**
 * @param name of the adapter, for the error
 * @throws LabError `usage`
 */
export function checkAdapter(adapter: Partial<Adapter> | undefined, name: string): Adapter {
  const missing = required.filter((field) => typeof adapter?.[field] !== 'function');
  if (missing.length > 0)
    throw usage(
      `${name} provides no complete "adapter": it lacks ${missing.join(', ')}. docs/adapter.md has one to begin with.`,
    );
  const wire = typeof adapter?.wire === 'object' ? wireOptions : wireName;
  const issues = optionalFields.extend({ wire: wire.optional() }).safeParse(adapter).error?.issues ?? [];
  if (issues.length === 0) return adapter as Adapter;
  const lines = issues.map(({ path, message }) => {
    const found = path.reduce<unknown>((value, key) => (value as Record<PropertyKey, unknown>)[key], adapter);
    const shown = typeof found === 'string' ? JSON.stringify(found) : inspect(found, { depth: 0 });
    return `  ${path.join('.')}: expected ${message}, found ${shown}\n`;
  });
  throw usage(`${name} is not a valid adapter:\n${lines.join('')}docs/adapter.md describes its fields.`);
}
