/** Decides whether a TypeScript starter behaves in the lab's thread as it does in its own process. */
import { readFile } from 'node:fs/promises';
import * as modules from 'node:module';
import { join } from 'node:path';
import type { Manifest } from '../../../formats/manifest.ts';
import { starterProject } from '../../../prepare/plumbing.ts';
import { readStarter } from '../../../prepare/starters.ts';
import type { GuestCommand } from '../guest.ts';
import { linkScript, parseScript } from './link-script.ts';
import { plumbingNames } from './script-node.ts';
import { isSelfContained } from './self-contained.ts';
import { loadNodeClass } from './thread-guest.ts';

/** Node 20 lacks the function. */
const stripTypeScriptTypes = Reflect.get(modules, 'stripTypeScriptTypes') as
  ((source: string) => string) | undefined;

const read = (...path: string[]): Promise<string> => readFile(join(...path), 'utf8');

/** Returns the linked raft.ts, or undefined if the node needs its process. It runs none of the user's code. */
export async function threadScript(command: GuestCommand, manifest: Manifest): Promise<string | undefined> {
  const { directory } = command;
  try {
    if (!(await isUnchangedStarter(command, manifest))) return undefined;
    const parsed = parseScript(stripTypes(await read(directory, 'raft.ts')));
    return isSelfContained(parsed.program)
      ? linkScript(parsed, plumbingNames(loadNodeClass(directory)))
      : undefined;
  } catch {
    // The process reports a missing file or a syntax error in Node's own words.
    return undefined;
  }
}

/** Uses the function that the process would use. Its warning that it is experimental means nothing to the user. */
function stripTypes(source: string): string {
  const emitWarning: unknown = Reflect.get(process, 'emitWarning');
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes?.(source) ?? source;
  } finally {
    Reflect.set(process, 'emitWarning', emitWarning);
  }
}

async function isUnchangedStarter({ directory, env }: GuestCommand, manifest: Manifest): Promise<boolean> {
  const { type } = JSON.parse(await read(directory, 'package.json')) as { type?: unknown };
  if (type !== 'module' || Object.keys(env).length > 0) return false;
  const { replaced, edited } = await starterProject(directory, await readStarter('typescript'), manifest);
  // The thread uses neither file, so those of an earlier release will do.
  return edited.length === 0 && replaced.every((path) => ['simulation/main.ts', 'Dockerfile'].includes(path));
}
