/** Edits the registers in a snapshot. Its index, hash and sessions stay intact, so a node's status shows nothing. */
import { ByteReader, ByteWriter } from '../encoding/bytes.ts';

export interface StoredValue {
  readonly key: string;
  readonly value: string;
}

/** The applied index and the hash, which precede the registers. */
const headerBytes = 10;

function parse(snapshot: Uint8Array): { values: StoredValue[]; sessions: Uint8Array } {
  const reader = new ByteReader(snapshot, headerBytes);
  const values: StoredValue[] = [];
  for (let left = reader.u32(); left > 0; left -= 1)
    values.push({ key: reader.text(), value: reader.text() });
  return { values, sessions: snapshot.subarray(snapshot.length - reader.remaining) };
}

export const valuesIn = (snapshot: Uint8Array): readonly StoredValue[] => parse(snapshot).values;

export type ChangeValues = (values: readonly StoredValue[]) => readonly StoredValue[];

export function rewriteValues(snapshot: Uint8Array, change: ChangeValues): Uint8Array {
  const { values, sessions } = parse(snapshot);
  const changed = change(values);
  const writer = new ByteWriter(snapshot.length);
  writer.raw(snapshot.subarray(0, headerBytes));
  writer.u32(changed.length);
  for (const { key, value } of changed) {
    writer.text(key);
    writer.text(value);
  }
  writer.raw(sessions);
  return writer.finish();
}

/** Returns how many of the first values fit into `bytes`. A character counts as one byte. */
export function countWithin(values: readonly StoredValue[], bytes: number): number {
  const lengthPrefixBytes = 8;
  let used = 0;
  return values.filter(({ key, value }) => (used += lengthPrefixBytes + key.length + value.length) <= bytes)
    .length;
}
