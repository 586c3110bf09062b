/** Turns writes into a node's fields, and back. */
import type { FieldPath, Fields, Recording, Value, Write } from './recording.ts';

/** A moment in a recording: after an event, or before the line at `position` in it. */
export interface Cursor {
  readonly event: number;
  readonly position?: number | undefined;
}

/** `event` is undefined if the write is one of `earlier`. */
export type PastWrite = Write & { readonly event: number | undefined };

/** Whether a value has keys or positions that can be written. */
export function isContainer(value: Value | undefined): value is Fields | readonly Value[] {
  return typeof value === 'object' && value !== null && !('$' in value);
}

export function valueAt(value: Value | undefined, [key, ...rest]: FieldPath): Value | undefined {
  if (key === undefined) return value;
  return isContainer(value) && Object.hasOwn(value, key) ? valueAt((value as Fields)[key], rest) : undefined;
}

export function startsWith(path: FieldPath, prefix: FieldPath): boolean {
  return prefix.every((key, at) => path[at] === key);
}

/** Returns the writes of a node's current life, in order. */
export function writesUntil({ events, earlier }: Recording, node: string, cursor: Cursor): PastWrite[] {
  let past: PastWrite[] = (earlier?.[node] ?? []).map((write) => ({ ...write, event: undefined }));
  for (const [event, { node: owner, input, writes }] of events.slice(0, cursor.event + 1).entries()) {
    if (owner !== node) continue;
    if (input.kind === 'start' || input.kind === 'stop') past = [];
    const end = event === cursor.event ? cursor.position : undefined;
    for (const write of writes) {
      if (end !== undefined && (write.position ?? Infinity) >= end) break;
      past.push({ ...write, event });
    }
  }
  return past;
}

export function fieldsAfter(writes: readonly Write[]): Fields {
  const fields = {};
  for (const { path, value } of writes) {
    const [parent, key = ''] = [valueAt(fields, path.slice(0, -1)), path.at(-1)];
    if (!isContainer(parent)) continue;
    // The writes come from a student's process, so a key may be anything.
    if (Array.isArray(parent) && !(/^\d+$/.test(key) && Number(key) <= parent.length)) continue;
    if (value !== undefined) {
      const property = {
        value: structuredClone(value),
        writable: true,
        enumerable: true,
        configurable: true,
      };
      Object.defineProperty(parent, key, property);
    } else if (Array.isArray(parent)) parent.length = Number(key);
    else Reflect.deleteProperty(parent, key);
  }
  return fields;
}

/** Finds the last write to a value, to a part of it, or to something that contains it. */
export function lastWrite<Past extends Write>(writes: readonly Past[], path: FieldPath): Past | undefined {
  return writes.findLast((write) => startsWith(path, write.path) || startsWith(write.path, path));
}

/** Returns the writes that turn one value into another. */
export function writesBetween(before: Value | undefined, after: Value, path: FieldPath = []): Write[] {
  if (!isContainer(before) || !isContainer(after) || Array.isArray(before) !== Array.isArray(after))
    return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, value: after }];
  const removed = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
  return [
    ...removed.slice(0, Array.isArray(before) ? 1 : undefined).map((key) => ({ path: [...path, key] })),
    ...Object.entries(after).flatMap(([key, value]) =>
      writesBetween(valueAt(before, [key]), value, [...path, key]),
    ),
  ];
}
