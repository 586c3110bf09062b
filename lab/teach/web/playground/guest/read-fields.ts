/** Recognises a node's log, registers and election timer among its fields, by their contents. In doubt, it finds none. */
import * as z from 'zod';
import { logEntrySchema, type LogEntry } from '../../../../formats/history/rpc.ts';
import type { Fields, Value } from '../../../../formats/recording/recording.ts';

/** As many as a page can draw. */
const entriesMax = 20;
const entriesSchema = z.array(
  logEntrySchema.refine((entry) => 'command' in entry || 'configuration' in entry),
);
const registersSchema = z.strictObject({ values: z.record(z.string(), z.string()), hash: z.string() });

const isFields = (value: Value): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns what `read` accepts among the fields, or else among their own fields, unless that is ambiguous. */
function only<Found>(fields: Fields, read: (value: Value) => Found | undefined): Found | undefined {
  const among = (values: readonly Value[]): Found[] => values.map(read).filter((each) => each !== undefined);
  const outer = Object.values(fields);
  const direct = among(outer);
  const found =
    direct.length > 0 ? direct : among(outer.filter(isFields).flatMap((each) => Object.values(each)));
  return new Set(found.map((each) => JSON.stringify(each))).size === 1 ? found[0] : undefined;
}

/**
 * Returns the last entries of the array that has the plumbing's entries, perhaps after a sentinel.
 * @param length the number of entries after the snapshot, according to the node's status
 */
export function logIn(fields: Fields, length: number): readonly LogEntry[] | undefined {
  if (length <= 0) return [];
  return only(fields, (value) =>
    Array.isArray(value) && [length, length + 1].includes(value.length)
      ? entriesSchema.safeParse(value.slice(-Math.min(length, entriesMax))).data
      : undefined,
  );
}

/** Returns the values of the plumbing's `Registers`. */
export function registersIn(fields: Fields): Readonly<Record<string, string>> | undefined {
  return only(fields, (value) =>
    isFields(value) && 'hash' in value ? registersSchema.safeParse(value).data?.values : undefined,
  );
}

/** Follows one node's numbers, to find the one that is always set to an election timeout from now. */
export class DeadlineFinder {
  readonly #electionMs: readonly [number, number];
  readonly #values = new Map<string, number>();
  readonly #excluded = new Set<string>();

  constructor(electionMs: readonly [number, number]) {
    this.#electionMs = electionMs;
  }

  /** Returns the deadline in milliseconds. */
  see(fields: Fields, nowMs: number): number | undefined {
    const [min, max] = this.#electionMs;
    const deadlines = Object.entries(fields).flatMap(([name, value]) => {
      if (typeof value !== 'number' || value === 0) return [];
      // A millisecond allows for rounding.
      const isInRange = value > nowMs + min - 1 && value < nowMs + max + 1;
      if (this.#values.get(name) !== value && !isInRange) this.#excluded.add(name);
      this.#values.set(name, value);
      // Just after time 0, a duration is in that range too. Only the tutorial's name tells them apart.
      const isTime = value > max || ['electionAt', 'election_at'].includes(name);
      return isTime && !this.#excluded.has(name) ? value : [];
    });
    return deadlines.length === 1 ? deadlines[0] : undefined;
  }
}
