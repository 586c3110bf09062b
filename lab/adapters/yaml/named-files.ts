/**
 * The user's files that a node's arguments name. The lab cannot know whether a store writes to one. So each node gets
 * a copy in its data directory, and a copy that changes is a set-up error.
 */
import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, normalize } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import type { NodeHandle } from '../adapter.ts';
import { clientListeners } from '../client-program/client-events.ts';
import { pathBytesMax } from '../data-files.ts';

export interface Copy {
  /** Relative to the YAML file's folder. */
  readonly original: string;
  /** Relative to the data directory. */
  readonly path: string;
  readonly content: Buffer;
}

const mebibytesMax = 16;
/** A program needs the files beside it, and a key its permissions. */
const usedInPlace =
  /\.(py[cz]?|[cm]?[jt]sx?|go|rb|ru|php|phar|pl|lua|jl|(ba|z)?sh|java|kts?|scala|groovy|clj|exs?|erl|escript|hs|ml|dart|swift|[jw]ar|dll|exe|wasm|[cf]sproj|pem|crt|key|p12|jks)$|(^|\/)(Cargo\.toml|pom\.xml|tsconfig\.json|Makefile)$/;

/** Finds the file that an argument names. A bare word may be a subcommand, so it names none. */
export function fileNamedBy(
  word: string,
  folder: string,
): { readonly flag: string; readonly path: string } | undefined {
  const [, flag = '', path = ''] = /^(-[^=]*=)?(.*)$/s.exec(word) ?? [];
  if (!/[./]/.test(path) || isAbsolute(path)) return undefined;
  const file = join(folder, path);
  return existsSync(file) && statSync(file).isFile() ? { flag, path: normalize(path) } : undefined;
}

/** Returns undefined for a file that the nodes use where it is. */
export function copyOf(original: string, folder: string): Copy | undefined {
  const file = join(folder, original);
  if (usedInPlace.test(original) || isExecutable(file)) return undefined;
  if (statSync(file).size > mebibytesMax * 2 ** 20)
    throw usage(
      `${original} exists, and has more than ${mebibytesMax} MiB. Write {here}/${original} if the store only reads it, and otherwise {data}/${basename(original)}`,
    );
  const fits = !original.startsWith('..') && Buffer.byteLength(original) <= pathBytesMax;
  const path = fits ? original : `${sha256(original).slice(0, 8)}/${basename(original)}`;
  return { original, path, content: readFileSync(file) };
}

/** Goes by the content, because on some file systems every file has the executable bit. */
function isExecutable(file: string): boolean {
  const start = Buffer.alloc(4);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, start);
  } finally {
    closeSync(descriptor);
  }
  return ['#!', '\u007FELF'].some((magic) => start.toString('latin1').startsWith(magic));
}

/** Ends the run if the node has changed a copy, since it may have started with the state of another cluster. */
export async function requireUnchanged(
  node: NodeHandle,
  copies: readonly Copy[],
  data: string,
): Promise<void> {
  for (const { original, path, content } of copies) {
    const result = await node.exec?.(['sha256sum', join(data, path)]).catch(() => undefined);
    if (result?.code !== 0 || result.stdout.includes(sha256(content))) continue;
    const error = usage(
      `${node.id} writes to ${original}, which already exists beside the adapter. Your file is unchanged.\nIf it is left from an earlier start, delete it, or write {data}/${basename(original)} in the command. If each node must start with it, list it under "files" (docs/reference/yaml-adapter.md).`,
    );
    clientListeners.get(node.token)?.onFailure(error);
    throw error;
  }
}

function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
