/** The schemas that the signatures of the testkit are made of. */
import * as z from 'zod';
import type { NodeId } from '../formats/history/history.ts';
import { durationMsMax, namedNodes, targetSchema } from '../formats/plan/plan.ts';
import { mismatch, notOneOf } from './check-arguments.ts';

export function matching(expected: string, isValid: (value: unknown) => boolean): z.ZodType {
  return z.custom(isValid, { error: ({ input }) => mismatch(expected, input) });
}

/** Zod alone would take a promise, a map or a URL for an object without fields, and so for the defaults. */
export const plainObject = matching('an object', (value) =>
  ['[object Object]', '[object Module]'].includes(Object.prototype.toString.call(value)),
);

/** An optional object whose fields are all optional. */
export function options(fields: Readonly<Record<string, z.ZodType>>): z.ZodType {
  return plainObject.pipe(z.strictObject(fields).partial()).optional();
}

export const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';

export const text = matching('a non-empty string', isText);
export const callback = matching('a function', (value) => typeof value === 'function');
export const timeoutMs = z.number().positive().max(durationMsMax);
/** A time that may be computed, and so be negative or infinite. */
export const anyMs = matching(
  'a number of milliseconds',
  (ms) => typeof ms === 'number' && !Number.isNaN(ms),
);

/** A selector or a list of nodes. The names must be among `nodes`. */
export function targets(nodes: readonly NodeId[]): z.ZodType {
  const selectors = [
    'leader',
    'followers:1',
    'voters:1',
    'minority',
    'majority',
    'ahead',
    'behind',
    'all',
    'spare',
  ];
  const isTarget = (value: unknown): boolean => {
    const { data } = targetSchema.safeParse(value);
    return data !== undefined && namedNodes(data).every((node) => nodes.includes(node));
  };
  return z.custom(
    (value) => (Array.isArray(value) ? value.every(isTarget) && isTarget(value.join('+')) : isTarget(value)),
    {
      error: ({ input }) =>
        Array.isArray(input)
          ? mismatch(`a list of the nodes ${nodes.join(', ')}`, input)
          : notOneOf(input, [...nodes, ...selectors]),
    },
  );
}
