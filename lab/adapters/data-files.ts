/** Calls an adapter's `prepareNode`, and validates the files that it returns. */
import * as z from 'zod';
import { messageOf, usage } from '../support/lab-error.ts';
import type { Adapter, LaunchSettings } from './adapter.ts';

/** A path must fit into a tar header, in which a container receives the file. */
export const pathBytesMax = 90;

const filesSchema = z.record(z.string(), z.custom<string | Uint8Array>(isContent));

/** A file or, without `content`, a directory. The path is relative to the data directory. */
export interface DataEntry {
  readonly path: string;
  readonly content?: Buffer;
}

/**
 * Returns what a node's empty data directory starts with. Each directory precedes its contents.
 * @throws LabError `usage`
 */
export async function initialDataOf(
  adapter: Adapter | undefined,
  settings: LaunchSettings,
): Promise<readonly DataEntry[]> {
  if (adapter?.prepareNode === undefined) return [];
  try {
    const files = filesSchema.safeParse(await adapter.prepareNode(settings)).data;
    if (files === undefined) throw new Error('expected an object that maps paths to strings or bytes');
    const directories = new Set(Object.keys(files).flatMap(directoriesOf));
    const both = Object.keys(files).find((path) => directories.has(path));
    if (both !== undefined) throw new Error(`"${both}" is both a file and a directory`);
    return [
      ...[...directories].map((path) => ({ path })),
      ...Object.entries(files).map(([path, content]) => ({ path, content: Buffer.from(content) })),
    ];
  } catch (error) {
    throw usage(
      `The adapter's prepareNode failed for ${settings.id}: ${messageOf(error)}. docs/reference/adapter.md describes it.`,
    );
  }
}

function isContent(value: unknown): boolean {
  return typeof value === 'string' || ArrayBuffer.isView(value);
}

/** Returns the directories that contain a file, outermost first. Throws if the path is invalid. */
function directoriesOf(path: string): string[] {
  const parts = path.split('/');
  if (parts.some((part) => ['', '.', '..'].includes(part)) || Buffer.byteLength(path) > pathBytesMax)
    throw new Error(
      `expected a path within the data directory of at most ${pathBytesMax} bytes, such as "raft/peers.json", found "${path}"`,
    );
  return parts.slice(0, -1).map((_, at) => parts.slice(0, at + 1).join('/'));
}
