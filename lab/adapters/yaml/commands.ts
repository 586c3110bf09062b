/** Builds the command line of a YAML adapter's node. */
import { join, normalize } from 'node:path';
import { LabError } from '../../support/lab-error.ts';
import type { DataFiles, Launch, LaunchSettings } from '../adapter.ts';
import { copyOf, fileNamedBy, type Copy } from './named-files.ts';
import { nodesMax, type Store } from './schema.ts';
import { fill, fillArguments, type Scope } from './scope.ts';
import { substitute, wordsOf } from './template.ts';

export function launchOf(scope: Scope): Launch {
  const { env = {}, startsInData, copies } = scope.store;
  const located = (word: string): string => {
    const file = usersFile(word, scope);
    if (file === undefined) return word;
    const copy = copies.find(({ original }) => original === file.path);
    return `${file.flag}${copy ? join(scope.settings.data, copy.path) : join(fill('{here}', scope), file.path)}`;
  };
  return {
    arguments: argumentsOf(scope).map(located),
    environment: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fill(value, scope)])),
    startsInData: startsInData ?? true,
  };
}

function argumentsOf(scope: Scope): string[] {
  const { command, arguments: own = '', env, files } = scope.store;
  const line = command ?? own;
  const placesJoin = JSON.stringify([line, env, files]).includes('{join}');
  // The command's first word is the node's program, to which the lab appends these arguments.
  return fillArguments(placesJoin ? line : `${line} {join}`, scope).slice(command === undefined ? 0 : 1);
}

/** One of the adapter's `files` takes precedence over a file of the same name in the folder. */
function usersFile(word: string, scope: Scope): ReturnType<typeof fileNamedBy> {
  const { folder, files } = scope.store;
  const file = fileNamedBy(word, folder);
  return file && Object.keys(files).every((path) => normalize(fill(path, scope)) !== file.path)
    ? file
    : undefined;
}

function namedPaths(scope: Scope): string[] {
  return argumentsOf(scope).flatMap((word) => usersFile(word, scope)?.path ?? []);
}

export function copiesFor(scope: Scope): Copy[] {
  const paths = namedPaths(scope);
  return scope.store.copies.filter(({ original }) => paths.includes(original));
}

export function filesOf(scope: Scope): DataFiles {
  return Object.fromEntries<string | Buffer>([
    ...copiesFor(scope).map(({ path, content }) => [path, content] as const),
    ...Object.entries(scope.store.files).map(
      ([path, text]) => [normalize(fill(path, scope)), fill(text, scope)] as const,
    ),
  ]);
}

/** Reads the files that any node would get a copy of, before there is a cluster. */
export function readCopies(store: Store, keptNames: readonly string[]): Copy[] {
  const members = Array.from({ length: store.nodes ?? nodesMax }, (_, at) => `n${at + 1}`);
  const names = new Map(members.map((id) => [id, id]));
  const kept = new Map(keptNames.map((name) => [name, '0']));
  const common: Omit<LaunchSettings, 'id' | 'joins'> = {
    ...{ members, names, peers: names, ips: names, listenPeer: '', listenClient: '', data: '/', token: '' },
    ...{ isFirstStart: true, heartbeatMs: 0, electionMs: [0, 0], snapshotEntries: 0 },
  };
  const pathsOf = (id: string, joins: boolean): string[] => {
    try {
      return namedPaths({ store, id, kept, settings: { ...common, id, joins } });
    } catch (error) {
      // The cluster may not have this node. If it does, the node's start reports the error.
      if (error instanceof LabError) return [];
      throw error;
    }
  };
  const paths = new Set(members.flatMap((id) => [...pathsOf(id, false), ...pathsOf(id, true)]));
  return [...paths].flatMap((path) => copyOf(path, store.folder) ?? []);
}

/**
 * Makes a word of `--cmd` that names a file in `folder` work from the data directory.
 * @param seenAt the path at which the node sees `folder`
 */
export function withAbsolutePath(word: string, folder: string, seenAt: string): string {
  const file = fileNamedBy(word, folder);
  return file === undefined ? word : `${file.flag}${join(seenAt, file.path)}`;
}

/** Splits a command that belongs to no node, so that its only placeholder is `{here}`. */
export function fixedArgv(command: string, here: string): readonly [string, ...string[]] {
  const [program = '', ...rest] = wordsOf(command).map(({ text }) => substitute(text, () => here));
  return [program, ...rest];
}
