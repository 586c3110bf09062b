/** `drill.json` in the store: the items that each node has passed. Its next drill goes on behind them. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { usage } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';

const passedSchema = z.record(z.string(), z.array(z.string()));
const fileIn = (store: string): string => join(store, 'drill.json');

/** @param drill the command that goes on with it, which names the node */
export async function readPassed(store: string, drill: string): Promise<Set<string>> {
  return new Set((await readAll(store))[drill]);
}

export async function keepPassed(store: string, drill: string, passed: ReadonlySet<string>): Promise<void> {
  const all = { ...(await readAll(store)), [drill]: [...passed] };
  await replaceFile(fileIn(store), `${JSON.stringify(all, null, 2)}\n`);
}

async function readAll(store: string): Promise<Readonly<Record<string, readonly string[]>>> {
  const text = await readFile(fileIn(store), 'utf8').catch(() => '{}');
  try {
    return passedSchema.parse(JSON.parse(text));
  } catch {
    throw usage(`${fileIn(store)} is not as the lab wrote it. Delete it, and every drill begins anew.`);
  }
}

export const itemKey = (part: Part, item: Item): string => `${part.name}/${item.name}`;

/** Marks an item that found nothing with kills in place of disk faults. It has not passed. */
export const skippedKey = (part: Part, item: Item): string => `skipped:${itemKey(part, item)}`;

/** The keys of the items that are marked as skipped. */
export function skippedIn(marks: ReadonlySet<string>): string[] {
  return [...marks].flatMap((mark) => /^skipped:(.*)/.exec(mark)?.[1] ?? []);
}

/**
 * The parts with the items that are left to do; with `only`, that part whole. The first item of all is always
 * done: if it does not hold, nothing else can.
 */
export function partsLeft({ parts }: Rubric, passed: ReadonlySet<string>, only?: string): Part[] {
  const first = parts[0]?.items[0];
  const isLeft = (part: Part, item: Item): boolean =>
    item === first || (only === undefined ? !passed.has(itemKey(part, item)) : part.name === only);
  return parts
    .map((part) => ({ ...part, items: part.items.filter((item) => isLeft(part, item)) }))
    .filter(({ items }) => items.length > 0);
}

/** The parts in which something did not pass, or was not tried. */
export function partsNotPassed({ parts }: Rubric, passed: ReadonlySet<string>): string[] {
  return parts
    .filter((part) => part.items.some((item) => !passed.has(itemKey(part, item))))
    .map(({ name }) => name);
}
