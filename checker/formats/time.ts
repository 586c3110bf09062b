/** Parses event timestamps. */
import { formatValue } from '../format-value.ts';
import { HistoryError } from '../operation.ts';

/**
 * Matches an ISO 8601 date and time. Separators, seconds and the time zone are optional, and a space may
 * replace the T. A zone name may follow, as in the output of Go and Java.
 */
const date =
  /^(\d{4})[-/]?(\d\d)[-/]?(\d\d)[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?\s*(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5})?)?(?:\[[\w/+-]+\])?$/i;
const [nanosecondsInSecond, nanosecondsInMillisecond] = [1e9, 1e6];

/**
 * Returns a timestamp in nanoseconds, or `undefined` if it is missing. A number is read as nanoseconds.
 * @throws HistoryError if the timestamp is neither a number nor a date, since ignoring it could change the
 * order of events.
 */
export function nanosecondsOf(time: unknown): number | undefined {
  const number = numberIn(time);
  if (number !== undefined || time === undefined || time === null || time === '') return number;
  const nanoseconds = dateIn(time);
  if (nanoseconds === undefined) {
    throw new HistoryError(
      'bad-format',
      `the field "time" is ${formatValue(time)}: it must be a number, or a date such as 2026-03-01T12:00:05.250Z.`,
    );
  }
  return nanoseconds;
}

/** Returns a date as nanoseconds since 1970, or `undefined` if the value is not a date. */
export function dateIn(value: unknown): number | undefined {
  const parts = typeof value === 'string' ? date.exec(value) : null;
  if (parts === null) return undefined;
  const [, year, month, day, hour, minute, second = '00', fraction = '0', hours = '+00', minutes = '00'] =
    parts;
  const milliseconds = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}${hours}:${minutes}`);
  if (Number.isNaN(milliseconds)) return undefined;
  return milliseconds * nanosecondsInMillisecond + Number(`0.${fraction}`) * nanosecondsInSecond;
}

/** Converts a number, bigint or numeric string to a number. Returns `undefined` for any other value. */
export function numberIn(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  const number =
    typeof value === 'bigint' || (typeof value === 'string' && value !== '') ? Number(value) : NaN;
  return Number.isNaN(number) ? undefined : number;
}
