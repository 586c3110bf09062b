import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hash } from 'node:crypto';
import { mutantNamed } from '../support/mutants.ts';
import { variantsNamed } from '../support/variants.ts';
import { bundle } from './bundle.ts';
import { ownTemporaryFolder } from '../os/work-folder.ts';

const isSource = import.meta.url.endsWith('.ts');
const extension = isSource ? '.cjs' : '.js';

/** The entry points of the reference node's package, without their extension. */
export const nodePrograms = ['main', 'mutants/run', 'variants/run'];

/**
 * Returns the folder with the programs of the reference node, the Raft implementation that ships with the
 * lab.
 */
export async function referenceNodeDirectory(): Promise<string> {
  const directory = dirname(fileURLToPath(import.meta.resolve('@raft-lab/node')));
  return isSource ? bundleNode(directory) : directory;
}

/**
 * Returns the command that starts the reference node, one of its mutants, or a combination of its variants.
 * @param node the path of the Node.js executable
 * @param directory the folder that contains the scripts of the reference node and its mutants
 * @param variant the names of variants, separated by commas
 * @throws LabError `usage` for an unknown mutant or variant
 */
export function referenceCommand(
  node: string,
  directory: string,
  mutant: string | undefined,
  variant?: string,
): [string, ...string[]] {
  if (variant !== undefined)
    return [node, join(directory, `variants/run${extension}`), variantsNamed(variant).join(',')];
  if (mutant === undefined) return [node, join(directory, `main${extension}`)];
  return [node, join(directory, `mutants/run${extension}`), mutantNamed(mutant).name];
}

/**
 * Bundles the reference node's programs, and returns the folder of the bundles. That folder is in the
 * checkout's `.cache`. If the checkout is not writable, for example because another user owns it, the folder
 * is in the temporary directory instead.
 * @param directory the folder of the node's package
 */
export async function bundleNode(directory: string): Promise<string> {
  const programs = Object.fromEntries(nodePrograms.map((name) => [name, join(directory, `${name}.ts`)]));
  const bundledIn = async (parent: string): Promise<string> => {
    const folder = join(parent, 'reference-node');
    await bundle(programs, directory, folder);
    return folder;
  };
  try {
    return await bundledIn(join(dirname(directory), '.cache'));
  } catch {
    const name = `raft-lab-node-${process.getuid?.() ?? 0}-${hash('sha256', directory).slice(0, 16)}`;
    return bundledIn(await ownTemporaryFolder(name));
  }
}
