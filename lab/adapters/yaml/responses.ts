/** Applies a YAML adapter's conditions, JSON paths and patterns to a response. */
import { parseJson } from '../../support/parse-json.ts';
import type { HttpResponse } from '../adapter.ts';
import { memoized } from './memoized.ts';
import type { ResponseCondition } from './schema.ts';

/** Fills in the placeholders of a condition or a path. */
type Fill = (template: string) => string;

export const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** With 202, a store has only accepted the request (RFC 9110, section 15.3.3). */
export const isCompleted = (status: number): boolean => isSuccess(status) && status !== 202;

/**
 * Parses JSON. An integer that a double may not hold, such as a 64-bit id, becomes a string.
 * @param parsed the result of an ordinary parser, which is used if the body has no such integer
 */
export function exactJson(body: string, parsed?: unknown): unknown {
  const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"?|[-\d][\d.eE+-]*/g;
  // Trimming also removes a byte-order mark.
  const text = body.trim();
  if (!/\d{16}/.test(text)) return parsed ?? parseJson(text);
  return parseJson(text.replaceAll(tokens, (token) => (/^-?\d{16,}$/.test(token) ? `"${token}"` : token)));
}

/** Returns undefined unless the text has the form `/pattern/flags`. */
export const patternOf = memoized((text): RegExp | undefined => {
  const [, source, flags] = /^\/(.*)\/([ims]*)$/s.exec(text) ?? [];
  return source === undefined ? undefined : new RegExp(source, flags);
});

export const partsOfCondition = memoized((text): { readonly status?: number; readonly body?: string } => {
  const [, status, body] = /^([1-5]\d\d)(?: +(.*))?$/s.exec(text) ?? [];
  return status === undefined ? { body: text } : { status: Number(status), ...(body && { body }) };
});

/**
 * @param isImplied whether a condition that names no status accepts this one
 * @param isPromise whether the conditions describe a success, which a negated word does not
 */
export function matches(
  response: HttpResponse,
  conditions: readonly ResponseCondition[],
  isImplied: (status: number) => boolean,
  fill: Fill,
  isPromise = false,
): boolean {
  return conditions.some((condition) => {
    if (typeof condition !== 'string')
      return isImplied(response.status) && hasFields(response.json, condition, fill);
    const { status, body } = partsOfCondition(condition);
    if (status === undefined ? !isImplied(response.status) : status !== response.status) return false;
    return body === undefined || hasText(response.body.trim(), fill(body), isPromise);
  });
}

function hasFields(json: unknown, fields: Exclude<ResponseCondition, string>, fill: Fill): boolean {
  if (typeof json !== 'object' || json === null) return false;
  return Object.entries(fields).every(([path, expected]) => {
    const found = fieldAt(json, fill(path)) ?? null;
    // A text such as 1.0 equals the number 1.
    if (typeof found === 'number' && typeof expected === 'string' && /^[-+.\d]/.test(expected))
      return found === Number(fill(expected));
    return expected === null ? found === null : textOf(found) === fill(String(expected));
  });
}

/** The rest of a field's name, and a value that denies it. */
const denied =
  /^["']?\s*[:=]\s*(["']?(false|no|null|nil|none|0)(?=["']?\s*([,;&}\n]|\w+[:=]|$))|""|''|\[\]|\{\})/i;
const negation = /(\b(not?|never|cannot|failed to|unable to)|n't)([ -](yet|be|been|a|the))*[ -]$/i;
const contextCharacters = 40;

/** Words do not count where the body denies them, as in `{"success":false}` or "not committed". */
function hasText(body: string, text: string, isPromise: boolean): boolean {
  const pattern = bodyPattern(text);
  if (patternOf(text) !== undefined) return pattern.test(body);
  // The lab cannot know which of several boolean fields is meant.
  if (/^(true|false)$/i.test(text) && /\btrue\b/i.test(body) && /\bfalse\b/i.test(body)) return false;
  // A result without a value, such as {"Ok":null}, consists of its name.
  const isTag = /^\{\s*"(ok|[A-Z]\w*)"\s*:\s*(null|\{\}|\[\]|"")\s*\}$/.test(body);
  return [...body.matchAll(new RegExp(pattern, 'gi'))].some(({ 0: words, index }) => {
    const before = body.slice(Math.max(0, index - contextCharacters), index);
    const after = body.slice(index + words.length, index + words.length + contextCharacters);
    return !(isPromise && negation.test(before)) && (isTag || !denied.test(after));
  });
}

/** A text matches only whole words, so that `ok` does not match "broken". */
export const bodyPattern = memoized((text): RegExp => {
  if (text === '') return /^$/;
  const literal = text.replaceAll(/[^\w\s]/g, '\\$&').replaceAll(/\s+/g, '\\s+');
  const [start, end] = [/^\w/, /\w$/].map((edge) => (edge.test(text) ? '\\b' : ''));
  return patternOf(text) ?? new RegExp(`${start}${literal}${end}`, 'i');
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

function fieldAt(json: unknown, path: string): unknown {
  let value = json;
  for (const name of namesIn(path)) value = (value as Record<string, unknown> | undefined)?.[name];
  return value;
}

function textOf(value: unknown): string | undefined {
  return ['string', 'number', 'boolean'].includes(typeof value) ? String(value) : undefined;
}
