/** Combines the program that a YAML adapter names with the user's options, which take precedence. */
import { isAbsolute, join, resolve } from 'node:path';
import { fixedArgv, withAbsolutePath } from '../adapters/yaml/commands.ts';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import { readStore } from '../adapters/yaml/read-store.ts';
import type { Store } from '../adapters/yaml/schema.ts';
import {
  argvOf,
  mountedAt,
  namesProgram,
  nodeSpec,
  type NodeOptions,
  type NodeSpec,
  type SpellOption,
} from '../cluster/node-spec.ts';
import { usage } from '../support/lab-error.ts';

/** Returns undefined if the adapter is no YAML file, or if neither it nor the options name a program. */
export async function nodeOfAdapter(
  options: NodeOptions,
  spell?: SpellOption,
): Promise<NodeSpec | undefined> {
  const { adapter, folder, cmd } = options;
  if (!isYamlAdapter(adapter)) return undefined;
  if (folder !== undefined && cmd === undefined)
    throw usage(`${adapter} says how the nodes start, so the folder ${folder} does not apply. Omit it.`);
  const merged = { ...options, ...programOptions(await readStore(adapter), options) };
  if (!namesProgram(merged)) return undefined;
  return { ...nodeSpec(merged, spell), isNamedByAdapter: !namesProgram(options) };
}

function programOptions(store: Store, given: NodeOptions): NodeOptions {
  const { command, services, setupServices: setup, ignoredServices, dataFolders, keepFiles } = store;
  const composeChoices = { services, setup, ignoredServices, dataFolders, keepFiles };
  if (given.compose !== undefined) return { composeChoices };
  if (!namesProgram(given) && store.compose !== undefined)
    return { compose: resolve(store.folder, store.compose), composeChoices };
  if (namesProgram(given) && (given.cmd ?? given.image) === undefined) return {};
  const image = given.image ?? store.image;
  const isTypedHere = given.cmd !== undefined && image === undefined;
  const folder = resolve(given.folder ?? (isTypedHere ? '.' : store.folder));
  const seenAt = image === undefined ? folder : mountedAt;
  const cmd = given.cmd ?? (command === undefined ? undefined : ([fixedArgv(command, seenAt)[0]] as const));
  if (cmd === undefined) return { image };
  const [program, ...rest] = argvOf(cmd);
  // The node starts in its data directory.
  const path = program.includes('/') && !isAbsolute(program) ? join(seenAt, program) : program;
  return { image, folder, cmd: [path, ...rest.map((word) => withAbsolutePath(word, folder, seenAt))] };
}
