/** Applies a YAML adapter's JSON paths and patterns to a response. */
import { parseJson } from '../../support/parse-json.ts';
import type { HttpResponse } from '../adapter.ts';
import { memoized } from './memoized.ts';

export const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** With 202, a store has only accepted the request (RFC 9110, section 15.3.3). */
export const isCompleted = (status: number): boolean => isSuccess(status) && status !== 202;

/**
 * Parses JSON. An integer that a double may not hold, such as a 64-bit id, becomes a string.
 * @param parsed the result of an ordinary parser, which is used if the body has no such integer
 */
export function exactJson(body: string, parsed?: unknown): unknown {
  // Trimming also removes a byte-order mark.
  const text = body.trim();
  return /\d{16}/.test(text) ? parseJson(text, keepLongInteger) : (parsed ?? parseJson(text));
}

function keepLongInteger(_key: string, value: unknown, { source = '' }: { source?: string } = {}): unknown {
  return /^-?\d{16,}$/.test(source) ? source : value;
}

/** Returns undefined unless the text has the form `/pattern/flags`. */
export const patternOf = memoized((text): RegExp | undefined => {
  const [, source, flags] = /^\/(.*)\/([ims]*)$/s.exec(text) ?? [];
  return source === undefined ? undefined : new RegExp(source, flags);
});

/** Returns the text at a JSON path, or a pattern's first group. The path `.` is the whole body, JSON or not. */
export function select({ body, json, headers }: HttpResponse, selector: string): string | undefined {
  if (selector.startsWith('header ')) return headers[selector.slice('header '.length).toLowerCase()];
  if (selector === '.') return textOf(json) ?? body.trim();
  const match = patternOf(selector)?.exec(body.trim());
  return match === undefined ? textOf(fieldAt(json, selector)) : (match?.[1] ?? match?.[0]);
}

/** One item of a list in a response. Conditions and selectors apply to it as to a whole response. */
export interface ResponseItem extends HttpResponse {
  /** The item's name, if the list is a JSON object. */
  readonly key?: string;
}

/** Returns the items of the array or object at a JSON path, a pattern's matches, or the lines of a plain text. */
export function selectAll(response: HttpResponse, selector: string): ResponseItem[] {
  const entryOf = (json: unknown): ResponseItem => ({
    status: response.status,
    headers: response.headers,
    json,
    body: textOf(json) ?? JSON.stringify(json),
  });
  const pattern = selector === '.' && response.json === undefined ? /\S.*/ : patternOf(selector);
  if (pattern !== undefined)
    return [...response.body.matchAll(new RegExp(pattern, `${pattern.flags}g`))].map(([whole, group]) =>
      entryOf(group ?? whole),
    );
  const list = fieldAt(response.json, selector);
  // A joint configuration may be a list of two lists.
  if (Array.isArray(list)) return list.flat().map(entryOf);
  if (typeof list !== 'object' || list === null) return [];
  return Object.entries(list).map(([key, item]) => ({ ...entryOf(item), key }));
}

/** Accepts `kvs.0.value`, and also `.kvs[0].value`, `$.kvs[0].value` and `."a.b".c`, as in jq and JSONPath. */
const namesIn = memoized((path): readonly string[] =>
  (path.replace(/^\$(?=[.[])/, '').match(/"[^"]*"|[^.[\]]+/g) ?? []).map((name) => name.replaceAll('"', '')),
);

export function fieldAt(json: unknown, path: string): unknown {
  let value = json;
  for (const name of namesIn(path)) value = (value as Record<string, unknown> | undefined)?.[name];
  return value;
}

export function textOf(value: unknown): string | undefined {
  return ['string', 'number', 'boolean'].includes(typeof value) ? String(value) : undefined;
}
