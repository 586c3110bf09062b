/** The systems that the lab can speak to, by name, and adapters that users bring as a file. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf, usage } from '../lab-error.ts';
import type { PlanOptions } from '../plan/draw-plan.ts';
import type { FaultKind } from '../plan/plan.ts';
import { libraries } from '../wires/wire-for.ts';
import type { Adapter } from './adapter.ts';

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
  const { times } = typeof speaks === 'string' ? await adapterFor(speaks) : speaks;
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
  const { wire } = await adapterFor(speaks);
  const library: string | undefined = typeof wire === 'string' ? wire : wire?.library;
  if (library !== undefined && libraries.includes(library)) return;
  const problem = library === undefined ? 'names no `wire`' : `names "${library}" as its \`wire\``;
  throw usage(
    `To ask a node, the lab has to know the messages between the nodes, and the adapter ${speaks} ${problem}. It knows those of ${libraries.join(', ')} (docs/hashicorp-raft.md, docs/rpc.md). "raft-lab test" needs none.`,
  );
}

const needed = ['launch', 'read', 'write', 'compareAndSet', 'status'] as const;

/**
 * The adapter of a system, by its name or by the file that exports it as `adapter`.
 * @throws LabError `usage`
 */
export async function adapterFor(speaks: string): Promise<Adapter> {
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
  const missing = needed.filter((name) => typeof module.adapter?.[name] !== 'function');
  if (missing.length > 0)
    throw usage(
      `${speaks} exports no whole "adapter": it lacks ${missing.join(', ')}. docs/adapter.md has one to begin with.`,
    );
  return module.adapter as Adapter;
}
