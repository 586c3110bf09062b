import type { Value } from '../../../formats/recording/recording.ts';

const itemsMax = 5;
const lengthMax = 400;

const isList = (value: Value): value is readonly Value[] => Array.isArray(value);

/** Returns one short line. A long array has its length and its last items. */
export function describeValue(value: Value): string {
  const text = textOf(value);
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}

function textOf(value: Value): string {
  if (typeof value === 'number') return String(Math.abs(value) < 10 ? value : Number(value.toFixed(1)));
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isList(value)) {
    const last = value.slice(-itemsMax).map(textOf).join(', ');
    return value.length > itemsMax ? `(${value.length}) […, ${last}]` : `[${last}]`;
  }
  if (typeof value.$ === 'string') return value.$;
  return `{${Object.entries(value)
    .map(([key, each]) => `${key}: ${textOf(each)}`)
    .join(', ')}}`;
}
