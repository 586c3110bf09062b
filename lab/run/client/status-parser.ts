import * as z from 'zod';
import { partialStatusSchema, statusSchema, type PartialStatus } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { bodyOf, bodyShownMax } from './outcome.ts';

/** A valid status, or what is wrong with an invalid one and how that begins. */
export type StatusReading =
  | { readonly status: PartialStatus }
  | { readonly problem: string; readonly body: string };

/** A run parses thousands of statuses, and a compiled schema parses faster. */
const schemas = { exact: z.compile(statusSchema), partial: z.compile(partialStatusSchema) };

/** Validates the statuses of one node. */
export class StatusParser {
  readonly #schema: z.ZodType<PartialStatus>;
  #latest: { readonly body: string; readonly reading: StatusReading } | undefined;

  /** @param isExact whether a status must have a role and a term */
  constructor(isExact: boolean) {
    this.#schema = schemas[isExact ? 'exact' : 'partial'];
  }

  ofBody(body: string): StatusReading {
    // An idle node returns the same body every time, so it need not be parsed again.
    if (this.#latest?.body !== body) this.#latest = { body, reading: this.ofValue(parseJson(body), body) };
    return this.#latest.reading;
  }

  ofValue(value: unknown, body?: string): StatusReading {
    const read = this.#schema.safeParse(value);
    if (read.success) return { status: read.data };
    const problem = read.error.issues
      .map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`)
      .join('; ');
    return { problem, body: (body ?? bodyOf(value)).slice(0, bodyShownMax) };
  }
}
