/**
 * `drill.json` in the store records the items that each node has passed, so that its next drill can skip
 * them.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { usage } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';

const passedSchema = z.record(z.string(), z.array(z.string()));
const fileIn = (store: string): string => join(store, 'drill.json');

/** @param drill the command that resumes the drill; it identifies the node */
export async function readPassed(store: string, drill: string): Promise<Set<string>> {
  return new Set((await readAll(store))[drill]);
}

export async function writePassed(store: string, drill: string, passed: ReadonlySet<string>): Promise<void> {
  const all = { ...(await readAll(store)), [drill]: [...passed] };
  await replaceFile(fileIn(store), `${JSON.stringify(all, null, 2)}\n`);
}

async function readAll(store: string): Promise<Readonly<Record<string, readonly string[]>>> {
  const text = await readFile(fileIn(store), 'utf8').catch(() => '{}');
  try {
    return passedSchema.parse(JSON.parse(text));
  } catch {
    throw usage(`${fileIn(store)} is corrupt. Delete it, and every drill starts from the first item.`);
  }
}

export const itemKey = (part: Part, item: Item): string => `${part.name}/${item.name}`;

/** Marks an item that found no violation when kills replaced its disk faults. Such an item has not passed. */
export const skippedKey = (part: Part, item: Item): string => `skipped:${itemKey(part, item)}`;

/** The keys of the items that are marked as skipped. */
export function skippedIn(marks: ReadonlySet<string>): string[] {
  return [...marks].flatMap((mark) => /^skipped:(.*)/.exec(mark)?.[1] ?? []);
}

/**
 * Returns the parts with their remaining items. With `only`, returns all items of that part. The rubric's
 * first item is always included, because no other item can pass if it fails.
 */
export function partsLeft({ parts }: Rubric, passed: ReadonlySet<string>, only?: string): Part[] {
  const first = parts[0]?.items[0];
  const isLeft = (part: Part, item: Item): boolean =>
    item === first || (only === undefined ? !passed.has(itemKey(part, item)) : part.name === only);
  return parts
    .map((part) => ({ ...part, items: part.items.filter((item) => isLeft(part, item)) }))
    .filter(({ items }) => items.length > 0);
}

/** Returns the names of the parts with an item that failed or was not run. */
export function partsNotPassed({ parts }: Rubric, passed: ReadonlySet<string>): string[] {
  return parts
    .filter((part) => part.items.some((item) => !passed.has(itemKey(part, item))))
    .map(({ name }) => name);
}
