/** Decides whether a response meets a YAML adapter's conditions. The lab never interprets the words of a response. */
import type { HttpResponse } from '../adapter.ts';
import { exactCondition, statusField } from './exact-condition.ts';
import { memoized } from './memoized.ts';
import { fieldAt, patternOf, textOf } from './responses.ts';
import type { ResponseCondition } from './schema.ts';

export interface MatchOptions {
  /** Whether a condition that names no status accepts this one. */
  readonly isImplied: (status: number) => boolean;
  /** Fills in the placeholders of a condition. */
  readonly fill: (template: string) => string;
  /** Whether a text may be a part of a plain body, as in one that also quotes a key or a node. Never for a write. */
  readonly allowsPart?: boolean;
}

/** A text occurs in the body, but the rest may deny it. So the response neither meets the condition nor misses it. */
export interface Ambiguity {
  readonly advice: string;
}

export const partsOfCondition = memoized((text): { readonly status?: number; readonly body?: string } => {
  const [, status, body] = /^([1-5]\d\d)(?: +(.*))?$/s.exec(text) ?? [];
  return status === undefined ? { body: text } : { status: Number(status), ...(body && { body }) };
});

/** The conditions are alternatives, so one that is met outweighs an ambiguous one. */
export function match(
  response: HttpResponse,
  conditions: readonly ResponseCondition[],
  options: MatchOptions,
): boolean | Ambiguity {
  const results = conditions.map((condition) =>
    typeof condition === 'string'
      ? matchText(response, condition, options)
      : hasFields(response, condition, options),
  );
  return results.includes(true) || (results.find((result) => result !== false) ?? false);
}

function hasFields(
  { status, json }: HttpResponse,
  { [statusField]: named, ...fields }: Exclude<ResponseCondition, string>,
  { isImplied, fill }: MatchOptions,
): boolean {
  if (named === undefined ? !isImplied(status) : Number(named) !== status) return false;
  if (!isStructured(json)) return false;
  return Object.entries(fields).every(([path, expected]) => {
    const found = fieldAt(json, fill(path)) ?? null;
    // A text such as 1.0 equals the number 1.
    if (typeof found === 'number' && typeof expected === 'string' && /^[-+.\d]/.test(expected))
      return found === Number(fill(expected));
    return expected === null ? found === null : textOf(found) === fill(String(expected));
  });
}

function matchText(
  response: HttpResponse,
  condition: string,
  { isImplied, fill, allowsPart = false }: MatchOptions,
): boolean | Ambiguity {
  const { status, body: template } = partsOfCondition(condition);
  if (status === undefined ? !isImplied(response.status) : status !== response.status) return false;
  if (template === undefined) return true;
  const { json } = response;
  const [text, body] = [fill(template), response.body.trim()];
  const pattern = bodyPattern(text);
  const found = pattern.exec(body)?.[0];
  if (found === undefined) return false;
  if (patternOf(text) !== undefined || found === body || found === json) return true;
  if (allowsPart && !isStructured(json)) return true;
  return {
    advice: `The condition "${condition}" is only a part of it. If this is the response that you mean, write ${exactCondition(response, pattern, status)} instead`,
  };
}

function isStructured(json: unknown): json is object {
  return typeof json === 'object' && json !== null;
}

/** A text matches only whole words, so that `ok` does not match "broken". */
export const bodyPattern = memoized((text): RegExp => {
  if (text === '') return /^$/;
  const literal = text.replaceAll(/[^\w\s]/g, '\\$&').replaceAll(/\s+/g, '\\s+');
  const [start, end] = [/^\w/, /\w$/].map((edge) => (edge.test(text) ? '\\b' : ''));
  return patternOf(text) ?? new RegExp(`${start}${literal}${end}`, 'i');
});
