/** A key-value store of strings with get, put, append and delete. Each key is checked separately. */
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import { foreseeText } from './foresee-text.ts';

export type KvInput =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: string }
  /** Adds to the end of the value; an absent key counts as the empty string. */
  | { readonly f: 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'delete'; readonly key: string };

/** A get returns `{value}`, with `KvOptions.absent` for an absent key. All other operations return `{}`. */
export interface KvOutput {
  readonly value?: string | null;
}

export interface KvOptions {
  /** What a get returns for an absent key. Default: null. */
  readonly absent?: '' | null;
}

export function kv({ absent = null }: KvOptions = {}): Model<string | null, KvInput, KvOutput> {
  return {
    name: 'kv',
    knows: ['get', 'put', 'append', 'delete'],
    isValidOutput: (input, output) => input.f !== 'get' || isText(output.value),
    init: () => absent,
    partition: (input) => input.key,
    readOnly: (input) => input.f === 'get',
    foresee: foreseeText,
    step: (state, input, output) => {
      switch (input.f) {
        case 'get':
          return output === undefined || output.value === state ? state : undefined;
        case 'put':
          return input.value;
        case 'append':
          return (state ?? '') + input.value;
        case 'delete':
          return absent;
      }
    },
    describeOperation: (input, output) =>
      input.f === 'get'
        ? `get → ${formatValue(output?.value)}`
        : input.f === 'delete'
          ? 'delete'
          : `${input.f} ${formatValue(input.value)}`,
  };
}

/**
 * Whether a get's result is a string or null. This is checked at run time, because JavaScript callers may
 * pass anything.
 */
function isText(value: unknown): boolean {
  return value === null || typeof value === 'string';
}
