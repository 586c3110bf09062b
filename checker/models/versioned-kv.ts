/** A key-value store in which a put names the version that it replaces. Each key is checked separately. */
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';

export type VersionedKvInput =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: string; readonly version: number };

/**
 * A get returns `{value, version}`, and an absent key is the empty string at version 0. A put returns `{result}`: `ok`,
 * `rejected` if the key has another version, or `maybe` if one of those happened before the put returned.
 */
export interface VersionedKvOutput {
  readonly value?: string;
  readonly version?: number;
  readonly result?: 'ok' | 'rejected' | 'maybe';
}

export function versionedKv(): Model<
  { readonly value: string; readonly version: number },
  VersionedKvInput,
  VersionedKvOutput
> {
  return {
    name: 'versioned-kv',
    knows: ['get', 'put'],
    isValidOutput: ({ f }, { value, version, result = '' }) =>
      f === 'get'
        ? typeof value === 'string' && typeof version === 'number'
        : ['ok', 'rejected', 'maybe'].includes(result),
    init: () => ({ value: '', version: 0 }),
    partition: ({ key }) => key,
    readOnly: ({ f }, output) => f === 'get' || output?.result === 'rejected',
    step: (state, input, output) => {
      if (input.f === 'get')
        return output === undefined || (output.value === state.value && output.version === state.version)
          ? state
          : undefined;
      if (input.version !== state.version) return output?.result === 'ok' ? undefined : state;
      return output?.result === 'rejected' ? undefined : { value: input.value, version: state.version + 1 };
    },
    describeOperation: (input, output) =>
      input.f === 'get'
        ? `get → ${formatValue(output?.value)} at version ${output?.version ?? '?'}`
        : `put ${formatValue(input.value)} at version ${input.version} → ${output?.result ?? '?'}`,
  };
}
