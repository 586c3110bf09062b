/** Decides how many nodes a cluster has, since an adapter or a Compose file may fix that number. */
import { usage } from '../support/lab-error.ts';
import { adapterFor, isYamlAdapter } from '../adapters/load-adapter.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';

/** Most stores are documented, and some only work, with three nodes. */
const storeNodes = 3;

/** Returns undefined if the cluster can have any size. */
export async function fixedSizeOf({ program, adapter }: NodeSpec): Promise<number | undefined> {
  const declared = adapter === undefined ? undefined : (await adapterFor(adapter)).nodes;
  if (program.kind !== 'compose') return declared;
  const { readCompose } = await import('./compose/read-compose.ts');
  const { length } = (await readCompose(program)).nodes;
  if (declared === undefined || declared === length) return length;
  throw usage(
    `The adapter is for ${declared} nodes, but ${program.file} has ${length}. List the nodes in the adapter's "services".`,
  );
}

/** @throws LabError `usage` if the cluster cannot have this many nodes */
export async function requireSize(spec: NodeSpec, wanted: number): Promise<void> {
  const fixed = await fixedSizeOf(spec);
  if (fixed !== undefined && wanted !== fixed)
    throw usage(
      `The ${spec.program.kind === 'compose' ? 'Compose file' : 'adapter'} fixes the cluster at ${fixed} nodes, but the run needs ${wanted}. Leave the number of nodes and spares unset.`,
    );
}

/** Returns the size of a cluster for which the user chose none. */
export async function defaultSizeOf(spec: NodeSpec, usual: number): Promise<number> {
  return (await fixedSizeOf(spec)) ?? (isYamlAdapter(spec.adapter) ? storeNodes : usual);
}

/** Whether the cluster can have further nodes that wait to be added. */
export async function allowsSpares(spec: NodeSpec): Promise<boolean> {
  if (isYamlAdapter(spec.adapter) && (await adapterFor(spec.adapter)).members === undefined) return false;
  return (await fixedSizeOf(spec)) === undefined;
}
