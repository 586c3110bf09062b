/**
 * Reads and writes `drill.json` in the run store. The file records the rubric items that each node has
 * passed, so that the next `raft-lab drill` of that node can skip them.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { usage } from '../../support/lab-error.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';

const passedSchema = z.record(z.string(), z.array(z.string()));
const fileIn = (store: string): string => join(store, 'drill.json');

/**
 * Returns the keys of the rubric items that a node has passed.
 * @param drill the command line that resumes the drill, used as the node's key in the file
 */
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
    throw usage(
      `${fileIn(store)} is corrupt. Delete the file; every drill will then start again from the first rubric item.`,
    );
  }
}

export const itemKey = (part: Part, item: Item): string => `${part.name}/${item.name}`;

/**
 * Returns the key that marks a rubric item as skipped in `drill.json`. An item also counts as skipped if the
 * node passed only a weaker version of it. For example, a machine that cannot inject disk faults uses plain
 * kills instead.
 */
export const skippedKey = (part: Part, item: Item): string => `skipped:${itemKey(part, item)}`;

/** Returns the `part/item` names of the rubric items that are recorded as skipped. */
export function skippedIn(marks: ReadonlySet<string>): string[] {
  return [...marks].flatMap((mark) => /^skipped:(.*)/.exec(mark)?.[1] ?? []);
}

/**
 * Returns the rubric's parts with only the items that have not passed yet. If `only` names parts, returns
 * all items of those parts instead. The very first item of the rubric is always included, because all other
 * items depend on it.
 */
export function partsLeft({ parts }: Rubric, passed: ReadonlySet<string>, only?: readonly string[]): Part[] {
  const first = parts[0]?.items[0];
  const isLeft = (part: Part, item: Item): boolean =>
    item === first || (only === undefined ? !passed.has(itemKey(part, item)) : only.includes(part.name));
  return parts
    .map((part) => ({ ...part, items: part.items.filter((item) => isLeft(part, item)) }))
    .filter(({ items }) => items.length > 0);
}
