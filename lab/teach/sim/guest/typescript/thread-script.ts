/** Decides whether a TypeScript starter behaves in the lab's thread as it does in its own process. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Manifest } from '../../../../formats/manifest.ts';
import { starterProject } from '../../../sources/plumbing.ts';
import { readStarter } from '../../../sources/starters.ts';
import type { GuestCommand } from '../guest.ts';
import { parseScript } from './script-edits.ts';
import { compileScript } from './script-node.ts';
import { isSelfContained } from './self-contained.ts';
import { stripTypes } from './strip-types.ts';
import { loadNodeClass } from './thread-guest.ts';

const read = (...path: string[]): Promise<string> => readFile(join(...path), 'utf8');

/** Returns raft.ts without its types, or undefined if the node needs its process. It runs none of the user's code. */
export async function threadScript(command: GuestCommand, manifest: Manifest): Promise<string | undefined> {
  const { directory } = command;
  try {
    if (!(await isUnchangedStarter(command, manifest))) return undefined;
    const { script, program } = parseScript(stripTypes(await read(directory, 'raft.ts')));
    if (!isSelfContained(program)) return undefined;
    compileScript(script, loadNodeClass(directory));
    return script;
  } catch {
    // The process reports a missing file or a syntax error in Node's own words.
    return undefined;
  }
}

async function isUnchangedStarter({ directory, env }: GuestCommand, manifest: Manifest): Promise<boolean> {
  const { type } = JSON.parse(await read(directory, 'package.json')) as { type?: unknown };
  if (type !== 'module' || Object.keys(env).length > 0) return false;
  const { replaced, edited } = await starterProject(directory, await readStarter('typescript'), manifest);
  // The thread uses neither file, so they may differ from the lab's.
  return edited.length === 0 && replaced.every((path) => ['simulation/main.ts', 'Dockerfile'].includes(path));
}
