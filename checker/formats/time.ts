/** The times of events, as recorders write them. */
import { inWords } from '../in-words.ts';
import { HistoryError } from '../operation.ts';

/** ISO 8601, also without separators, seconds or zone, with a blank for the T, and with the zone's name as Go and Java add it. */
const date =
  /^(\d{4})[-/]?(\d\d)[-/]?(\d\d)[T ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?\s*(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5})?)?(?:\[[\w/+-]+\])?$/i;
const [nanosecondsInSecond, nanosecondsInMillisecond] = [1e9, 1e6];

/**
 * A number counts as nanoseconds; `undefined` if there is no time.
 * @throws HistoryError if it is neither a number nor a date: without its time the event might stand in another order.
 */
export function nanosecondsOf(time: unknown): number | undefined {
  const number = numberIn(time);
  if (number !== undefined || time === undefined || time === null || time === '') return number;
  const nanoseconds = dateIn(time);
  if (nanoseconds === undefined) {
    throw new HistoryError(
      'bad-format',
      `its time is ${inWords(time)}: it must be a number, or a date such as 2026-03-01T12:00:05.250Z.`,
    );
  }
  return nanoseconds;
}

/** A date as nanoseconds since 1970; `undefined` if the value is none. */
export function dateIn(value: unknown): number | undefined {
  const parts = typeof value === 'string' ? date.exec(value) : null;
  if (parts === null) return undefined;
  const [, year, month, day, hour, minute, second = '00', fraction = '0', hours = '+00', minutes = '00'] =
    parts;
  const milliseconds = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}${hours}:${minutes}`);
  if (Number.isNaN(milliseconds)) return undefined;
  return milliseconds * nanosecondsInMillisecond + Number(`0.${fraction}`) * nanosecondsInSecond;
}

/** A number that may be written as a text, or have many digits; `undefined` if it is none. */
export function numberIn(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  const number =
    typeof value === 'bigint' || (typeof value === 'string' && value !== '') ? Number(value) : NaN;
  return Number.isNaN(number) ? undefined : number;
}
