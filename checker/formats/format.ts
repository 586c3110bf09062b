/** Serializes histories for other tools. */
import type { HistoryEvent } from './event.ts';

export function formatJsonLines(events: readonly HistoryEvent[]): string {
  return events.map((event, index) => `${JSON.stringify({ index, ...event })}\n`).join('');
}

/**
 * Formats events as EDN for Knossos and Elle. If an event has a key, its `:value` is the pair `[key value]`.
 */
export function formatEdn(events: readonly HistoryEvent[]): string {
  return events
    .map(({ process, type, f, value, key, time }, index) => {
      const whole = key === undefined ? edn(value) : `[${edn(key)} ${edn(value)}]`;
      const at = time === undefined ? '' : `, :time ${time}`;
      return `{:process ${process}, :type :${type}, :f :${f}, :value ${whole}${at}, :index ${index}}\n`;
    })
    .join('');
}

function edn(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}N`;
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value === 'object') {
    return `{${Object.entries(value)
      .map(([key, held]) => `:${key} ${edn(held)}`)
      .join(', ')}}`;
  }
  if (typeof value === 'number') return number(value);
  return typeof value === 'boolean' ? String(value) : 'nil';
}

/**
 * Formats a number as EDN. An integer beyond 2^53 may be inexact, so it is written as a floating-point
 * number.
 */
function number(value: number): string {
  if (!Number.isFinite(value)) return 'nil';
  const digits = String(value);
  return Number.isInteger(value) && !Number.isSafeInteger(value) && !digits.includes('e')
    ? `${digits}.0`
    : digits;
}
