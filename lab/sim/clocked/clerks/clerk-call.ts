/** One call of a clerk's method, and its description. */
import { z } from 'zod';

/** `version` and `err` are set only in the API with versions. */
export const clerkResultSchema = z.object({
  value: z.string().optional(),
  version: z.number().optional(),
  err: z.string().optional(),
});
export type ClerkResult = z.infer<typeof clerkResultSchema>;

export interface ClerkCall {
  readonly clerk: number;
  /** A get has no use for `value`. */
  readonly input: {
    readonly f: keyof typeof methods;
    readonly key: string;
    readonly value: string;
    readonly version: number | undefined;
  };
  /** There is no common clock, so `call` and `return` count the calls and returns of the run. */
  readonly call: number;
  return: number;
  result?: ClerkResult;
}

/** The process that runs all clerks. */
export const clerksId = 'clerks';

/** The key of the writes that only keep the log growing. No line can spell it. */
export const backgroundKey = '(other)';

/** The key of the line `serve`. Like that of the course's test of sizes, it has one byte. No line can spell it either. */
export const servedKey = '*';

const methods = { get: 'Get', put: 'Put', append: 'Append' };
const valueLengthMax = 60;

export function describeCall({ clerk, input: { f, key, value, version } }: ClerkCall): string {
  const parameters = f === 'get' ? [key] : [key, quoted(value), version ?? []].flat();
  return `c${clerk}'s ${methods[f]}(${parameters.join(', ')})`;
}

export function describeResult(call: ClerkCall): string {
  if (call.result === undefined) return `${describeCall(call)} has not returned`;
  const { value, version, err } = call.result;
  const results = [
    value === undefined ? [] : quoted(value),
    version ?? [],
    err === '' ? 'an empty Err' : (err ?? []),
  ].flat();
  return `${describeCall(call)} returns ${results.join(', ')}`.trimEnd();
}

function quoted(value: string): string {
  return JSON.stringify(value.length > valueLengthMax ? `${value.slice(0, valueLengthMax)}…` : value);
}
