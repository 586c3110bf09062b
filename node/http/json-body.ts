/** Parses request bodies: UTF-8 JSON objects with exactly the expected fields. */
import type { HttpRequest } from './exchange.ts';
import { Problem } from './problems.ts';

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Returns the request's JSON object, which must have exactly these fields.
 * @throws Problem `unsupported-media-type` or `bad-request`.
 */
export function readJsonObject(request: HttpRequest, fields: readonly string[]): JsonObject {
  checkMediaType(request);
  const expected = (): string =>
    `a JSON object with ${fields.length === 1 ? 'the field' : 'the fields'} ${fields.join(', ')}`;
  let value: unknown;
  try {
    value = JSON.parse(utf8.decode(request.body));
  } catch (error) {
    throw new Problem(
      'bad-request',
      `Expected ${expected()}; the body is not JSON in UTF-8: ${String(error)}.`,
    );
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Problem('bad-request', `Expected ${expected()}, saw ${kindOf(value)}.`);
  }
  for (const field of fields) {
    if (!Object.hasOwn(value, field)) {
      throw new Problem('bad-request', `Expected ${expected()}; ${field} is missing.`);
    }
  }
  for (const field of Object.keys(value)) {
    if (!fields.includes(field)) {
      throw new Problem(
        'bad-request',
        `Expected ${expected()}; ${JSON.stringify(field)} is an unknown field.`,
      );
    }
  }
  return value as JsonObject;
}

/** Describes the type of a JSON value for an error message. */
export function kindOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'an array' : `a ${typeof value}`;
}

function checkMediaType({ headers }: HttpRequest): void {
  const contentType = headers['content-type'];
  if (
    contentType === undefined ||
    !/^application\/json\s*(;\s*charset="?utf-8"?\s*)?$/i.test(contentType.trim())
  ) {
    throw new Problem(
      'unsupported-media-type',
      `Expected content-type: application/json, saw ${contentType ?? 'none'}.`,
    );
  }
  const encoding = headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity') {
    throw new Problem('unsupported-media-type', `Expected no content-encoding, saw ${encoding}.`);
  }
}
