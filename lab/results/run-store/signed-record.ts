/**
 * A record names code to run, and a file may come from anyone. Its owner proves nothing, because a user owns
 * every file that they download or unpack. So the lab signs a record, together with its output folder, with the user's key.
 */
import { createHmac } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import * as z from 'zod';
import { temporaryKey, userKey } from '../../os/user-key.ts';
import { parseJson } from '../../support/parse-json.ts';
import { nodeRecordSchema, type NodeRecord } from './node-record.ts';

/** The lab's own switches. Any other variable may load code, as `NODE_OPTIONS` and `LD_PRELOAD` do. */
export const isHarmlessVariable = (name: string): boolean => name === 'RAFT_RPC' || name === 'RAFT_TRACE';

/** @param out the folder in or below which the record is stored */
export function signedRecord(record: NodeRecord, out: string): NodeRecord {
  const key = runsOnlyTheLab(record) ? undefined : signingKey();
  return key === undefined ? record : { ...record, signature: signatureOf(record, realPathOf(out), key) };
}

/** Whether a replay may start the node without the user naming it. `path` is the record's file or folder. */
export function isTrusted(record: NodeRecord, path: string): boolean {
  if (runsOnlyTheLab(record)) return true;
  const key = record.signature !== undefined ? signingKey() : undefined;
  if (key === undefined) return false;
  for (let folder = realPathOf(path); ; folder = dirname(folder)) {
    if (signatureOf(record, folder, key) === record.signature) return true;
    if (folder === dirname(folder)) return false;
  }
}

/** Returns the text of the reproducer `original` for a copy in `folder`. The copy is trusted if the original is. */
export function signedCopy(text: string, original: string, folder: string): string {
  const record = z.object({ node: nodeRecordSchema }).safeParse(parseJson(text)).data?.node;
  if (record?.signature === undefined || !isTrusted(record, original)) return text;
  return text.replace(record.signature, signedRecord(record, folder).signature ?? '');
}

/** The path need not exist yet. */
function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
}

function runsOnlyTheLab({ node, project, speaks, env }: NodeRecord): boolean {
  return (
    node.kind === 'reference' &&
    (project ?? speaks) === undefined &&
    Object.keys(env).every(isHarmlessVariable)
  );
}

/** A run must not fail for want of a key. Without one, its replay asks for the node. */
function signingKey(): Buffer | undefined {
  for (const open of [userKey, temporaryKey])
    try {
      return open();
    } catch {
      continue;
    }
  return undefined;
}

function signatureOf({ signature: _, ...record }: NodeRecord, folder: string, key: Buffer): string {
  const content = JSON.stringify(['node record', folder, record], (_name, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
  return createHmac('sha256', key).update(content).digest('hex');
}
