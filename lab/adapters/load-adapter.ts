/** Loads adapters: built-in ones by name, and a user's from a file. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf, usage, type LabError } from '../support/lab-error.ts';
import type { PlanOptions } from '../formats/plan/generate/generate-plan.ts';
import { kindsWhere, type FaultKind } from '../formats/plan/plan.ts';
import { protocolNames } from './protocols/known-protocols.ts';
import type { Adapter } from './adapter.ts';
import { checkAdapter } from './check-adapter.ts';
import { adapterNames, builtInAdapters } from './built-in-adapters.ts';

export function isYamlAdapter(source: string | Adapter | undefined): source is `${string}.${'yaml' | 'yml'}` {
  return typeof source === 'string' && /\.ya?ml$/i.test(source);
}

/**
 * Returns the test plan options that an adapter requires. The plan uses the adapter's timeouts, and each
 * membership change adds or removes only one node. A correct store may be slow, so few operations are required.
 */
export async function planOptionsForAdapter(
  source: string | Adapter | undefined,
): Promise<Pick<PlanOptions, 'times' | 'changesJointly' | 'operationsPerSecondMin'>> {
  if (source === undefined) return {};
  const { times } = await adapterFor(source);
  return { times, changesJointly: false, operationsPerSecondMin: 1 };
}

/**
 * Returns the kinds of fault that are off by default for this adapter. They are off because the system's
 * documentation does not guarantee that data survives them.
 */
export async function unsupportedFaultsOf(
  source: string | Adapter | undefined,
): Promise<readonly FaultKind[]> {
  const { acknowledgesUnflushed, inMemory } = source === undefined ? {} : await adapterFor(source);
  if (inMemory === true)
    return kindsWhere(
      ({ affects, ending, isGenerated }) => isGenerated && (affects === 'disks' || ending === 'restart'),
    );
  return acknowledgesUnflushed === true
    ? kindsWhere(({ affects, ending }) => affects === 'disks' && ending === 'restart')
    : [];
}

export async function hasMaintenance(source: string | Adapter | undefined): Promise<boolean> {
  return source !== undefined && (await adapterFor(source)).maintain !== undefined;
}

/** Returns the error for an adapter that names no peer protocol, which the fake peers need. */
export function withoutPeerProtocol(source: string | Adapter): LabError {
  return usage(
    `The conformance tests need the peer protocol, but the adapter${typeof source === 'string' ? ` ${source}` : ''} has no \`wire\` field. Set it to one of ${protocolNames.join(', ')} (docs/reference/adapter.md, docs/reference/rpc.md). "raft-lab test" works without it.`,
  );
}

/**
 * Returns the adapter for `source`, which is the name of a built-in adapter, the path of a YAML file or of a
 * module that exports `adapter`, or an adapter object. A user's adapter is validated.
 * @throws LabError `usage`
 */
export async function adapterFor(source: string | Adapter): Promise<Adapter> {
  if (typeof source !== 'string') return checkAdapter(source, 'The option "adapter"');
  const load = Object.hasOwn(builtInAdapters, source) ? builtInAdapters[source] : undefined;
  if (load !== undefined) return load();
  if (isYamlAdapter(source)) {
    const { readStore } = await import('./yaml/read-store.ts');
    const { yamlAdapter } = await import('./yaml/yaml-adapter.ts');
    return yamlAdapter(await readStore(source));
  }
  if (!/[./\\]/.test(source))
    throw usage(
      `There is no built-in adapter "${source}". Choose one of ${adapterNames.join(', ')}, or give the path of your own adapter, such as ./${source}.ts (docs/reference/adapter.md).`,
    );
  const file = resolve(source);
  const module = await (
    import(pathToFileURL(file).href) as Promise<{ readonly adapter?: Partial<Adapter> }>
  ).catch((error: unknown) => {
    throw usage(`The adapter ${source} cannot be loaded: ${messageOf(error)}`);
  });
  return checkAdapter(module.adapter, source);
}
