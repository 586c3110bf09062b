/** Reads `openapi.yaml`, and compiles its schemas. */
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { ValidateFunction } from 'ajv';
import { parse } from 'yaml';

interface ApiDocument {
  readonly openapi: string;
  readonly paths: Readonly<Record<string, unknown>>;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

export const apiDocument = parse(
  readFileSync(new URL('../../openapi.yaml', import.meta.url), 'utf8'),
) as ApiDocument;

const documentId = 'https://raft-lab.invalid/openapi.yaml';
const ajv = new Ajv2020({ strict: false, allErrors: true });
ajv.addSchema({ $id: documentId, ...apiDocument });

/**
 * Compiles a JSON schema from openapi.yaml into a validator. Its `$ref` pointers are resolved against
 * openapi.yaml.
 */
export function compileSchema(schema: unknown): ValidateFunction {
  const absolute = JSON.parse(
    JSON.stringify(schema).replaceAll('"$ref":"#/', `"$ref":"${documentId}#/`),
  ) as object;
  return ajv.compile(absolute);
}

/** Returns the value of every `$ref` that is nested in `value`, at any depth. */
export function pointersOf(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, member]: [string, unknown]) =>
    name === '$ref' && typeof member === 'string' ? [member] : pointersOf(member),
  );
}

/** Returns the value in openapi.yaml at a JSON pointer such as `#/a/b`, or undefined if there is none. */
export function resolvePointer(pointer: string): unknown {
  return pointer
    .replace(/^#\//, '')
    .split('/')
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce<unknown>(
      (value, part) =>
        typeof value === 'object' && value !== null
          ? (value as Readonly<Record<string, unknown>>)[part]
          : undefined,
      apiDocument,
    );
}
