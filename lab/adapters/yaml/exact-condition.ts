/** Writes the condition that an error offers in place of an ambiguous text. */
import { stringify } from 'yaml';
import { excerpt } from '../../support/excerpt.ts';
import type { HttpResponse } from '../adapter.ts';

/** In a condition of JSON fields, this name stands for the HTTP status. */
export const statusField = '$status';

type JsonField = readonly [path: string, value: unknown];

/**
 * Returns, as YAML, a condition that this response meets: the JSON field that has the words, or else the whole body.
 * @param status the one that the ambiguous condition names
 */
export function exactCondition(
  { json, body }: HttpResponse,
  words: RegExp,
  status: number | undefined,
): string {
  const isJson = typeof json === 'object' && json !== null;
  const fields = isJson ? [...fieldsIn(json, [])] : [];
  const field =
    fields.find(([, value]) => words.test(String(value))) ?? fields.find(([path]) => words.test(path));
  if (field !== undefined) return asYaml({ [statusField]: status, [field[0]]: field[1] });
  const whole = body.trim();
  const text = isJson
    ? whole
    : `/^${whole.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('\n', '\\n')}$/`;
  return asYaml(status === undefined ? text : `${status} ${text}`);
}

function* fieldsIn(value: unknown, path: readonly string[]): Generator<JsonField> {
  if (typeof value !== 'object' || value === null) yield [path.join('.'), value];
  else
    for (const [name, inner] of Object.entries(value))
      yield* fieldsIn(inner, [...path, /[.[\]]/.test(name) ? `"${name}"` : name]);
}

function asYaml(condition: unknown): string {
  return excerpt(stringify(condition, { collectionStyle: 'flow', lineWidth: 0, blockQuote: false }));
}
