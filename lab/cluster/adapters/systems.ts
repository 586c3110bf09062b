/** The systems that the lab can speak to, by name, and adapters that users bring as a file. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf, usage } from '../../support/lab-error.ts';
import type { PlanOptions } from '../../formats/plan/draw-plan.ts';
import type { FaultKind } from '../../formats/plan/plan.ts';
import { libraries } from '../protocols/wire-for.ts';
import type { Adapter } from './adapter.ts';
import { checkAdapter } from './check-adapter.ts';

const builtInAdapters: Readonly<Record<string, () => Promise<Adapter>>> = {
  etcd: async () => (await import('./etcd.ts')).etcd,
  nats: async () => (await import('./nats/nats.ts')).nats,
};

export const systemNames = Object.keys(builtInAdapters);

/** The system's conditions for a plan: its times, and that its members change one at a time. */
export async function suiting(
  speaks: string | Adapter | undefined,
): Promise<Pick<PlanOptions, 'times' | 'changesJointly'>> {
  if (speaks === undefined) return {};
  const { times } = await adapterFor(speaks);
  return { times, changesJointly: false };
}

/** Of a default run's faults, those that the system's documentation does not promise to survive. */
export async function notPromised(speaks: string | undefined): Promise<readonly FaultKind[]> {
  const { acknowledgesUnflushed } = speaks === undefined ? {} : await adapterFor(speaks);
  return acknowledgesUnflushed === true ? ['power-cut', 'failing-disk'] : [];
}

/**
 * Throws unless the lab can play peers of the system's nodes.
 * @throws LabError `usage`
 */
export async function requireWire(speaks: string): Promise<void> {
  if ((await adapterFor(speaks)).wire !== undefined) return;
  throw usage(
    `To ask a node, the lab has to know the messages between the nodes, and the adapter ${speaks} names no \`wire\`. It knows those of ${libraries.join(', ')} (docs/hashicorp-raft.md, docs/rpc.md). "raft-lab test" needs none.`,
  );
}

/**
 * The adapter of a system, by its name or by the file that exports it as `adapter`. A user's adapter is checked.
 * @throws LabError `usage`
 */
export async function adapterFor(speaks: string | Adapter): Promise<Adapter> {
  if (typeof speaks !== 'string') return checkAdapter(speaks, 'The option "adapter"');
  const load = builtInAdapters[speaks];
  if (load !== undefined) return load();
  if (!/[./\\]/.test(speaks))
    throw usage(
      `The lab has no adapter for "${speaks}". It speaks to ${systemNames.join(', ')}; for another system name the file of your own adapter, such as ./${speaks}.ts (docs/adapter.md).`,
    );
  const file = resolve(speaks);
  const module = await (
    import(pathToFileURL(file).href) as Promise<{ readonly adapter?: Partial<Adapter> }>
  ).catch((error: unknown) => {
    throw usage(`The adapter ${speaks} cannot be loaded: ${messageOf(error)}`);
  });
  return checkAdapter(module.adapter, speaks);
}
