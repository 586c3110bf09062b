/**
 * Encodes keys and values as letters and digits, since many stores split their commands at punctuation, or cannot
 * tell an empty value from a missing key. A value also gets a frame, so that no error message passes for one.
 */
import type { Adapter, NodeHandle } from '../adapter.ts';

export type AdapterOperations = Pick<
  Adapter,
  'read' | 'write' | 'compareAndSet' | 'append' | 'status' | 'members' | 'dispose'
>;

/** The store would never see any other unusual data. */
export const unencodedData = ['case-keys', 'prefix-keys', 'long-keys'] as const;

/** Any other byte, and Z itself, becomes Z and two hexadecimal digits. */
function escape(text: string): string {
  return text.replaceAll(/[^a-zA-Y0-9]+/g, (run) =>
    Buffer.from(run).toString('hex').replaceAll(/../g, 'Z$&'),
  );
}

export function encodeValue(value: string): string {
  return `vq${escape(value)}qv`;
}

/** `escape` never returns ZZ, so it marks where an appended value ends. */
function encodeAppended(value: string): string {
  return `vq${escape(value)}ZZqv`;
}

/** Returns undefined if the lab cannot have written this text. */
function decodeValue(stored: string): string | undefined {
  const joined = stored.endsWith('ZZqv') ? `${stored.slice(0, -4).replaceAll('ZZqvvq', '')}qv` : stored;
  const value = joined
    .slice(2, -2)
    .replaceAll(/(?:Z[0-9a-f]{2})+/g, (run) => Buffer.from(run.replaceAll('Z', ''), 'hex').toString());
  return encodeValue(value) === joined ? value : undefined;
}

/** An encoded value, even if it has lost its end or one character has changed. */
const valuePattern = /^(vq[^\W_]*(\0*|[\W_][^\W_]*qv|q.|.v)|(v.|.q)[^\W_]*qv)$/s;

/** Whether the text is a value, possibly a damaged one, as opposed to an error message. */
export function isValue(stored: string): boolean {
  return valuePattern.test(stored);
}

/** @param prefixOf returns the start of all keys in the node's cluster */
export function withEncoding(
  raw: AdapterOperations,
  prefixOf: (node: NodeHandle) => string,
): AdapterOperations {
  const keyOf = (node: NodeHandle, key: string): string => `${prefixOf(node)}${escape(key)}`;
  const decoded = (key: string, stored: string | null): string | null => {
    const value = stored === null ? null : decodeValue(stored);
    if (value !== undefined) return value;
    throw new Error(
      `the client returned ${JSON.stringify(stored?.slice(0, 200))} for the key ${key}, which is neither a value that the lab writes nor null, for a missing key`,
    );
  };
  const compareAndSet = raw.compareAndSet?.bind(raw);
  const append = raw.append?.bind(raw);
  return {
    ...raw,
    async read(node, key) {
      const stored = await raw.read(node, keyOf(node, key));
      const isDamaged = stored !== null && decodeValue(stored) === undefined && isValue(stored);
      // A network fault can cut a response short, so a second read must confirm the damage.
      if (isDamaged && (await raw.read(node, keyOf(node, key))) === stored) return stored;
      return decoded(keyOf(node, key), stored);
    },
    write: (node, key, value) => raw.write(node, keyOf(node, key), encodeValue(value)),
    ...(append && { append: (node, key, value) => append(node, keyOf(node, key), encodeAppended(value)) }),
    ...(compareAndSet && {
      async compareAndSet(node, key, from, to) {
        const expected = from === null ? null : encodeValue(from);
        const result = await compareAndSet(node, keyOf(node, key), expected, encodeValue(to));
        return typeof result === 'boolean' ? result : { found: decoded(keyOf(node, key), result.found) };
      },
    }),
  };
}
