import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { giveToSandboxUser, isRoot } from '../../os/sandbox-user.ts';
import { confine } from '../../os/sandbox/confine.ts';
import { sandboxFor, withGrants } from '../../os/sandbox/sandbox.ts';
import { runTool, spawnDirectly } from '../../os/spawner/spawn.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { NamespaceRouter } from './namespaces/namespace-router.ts';
import { allowNamespaces } from './namespaces/prerequisites.ts';

const remedy = [
  'The sandbox needs Linux 5.11 or newer, and the packages bubblewrap (0.11 or newer), iproute2 and nftables.',
  allowNamespaces,
  'If you cannot change this machine, grade in containers with --cluster docker, or add --no-sandbox.',
  'With that flag, a submission can read and change whatever its user can (docs/teach/large-classes.md#untrusted-code).',
].join('\n');

/**
 * Starts an empty node as a submission's would be started, in a network of its own.
 * @param copies the folder for the copies of the submissions
 * @throws LabError `environment` if this machine cannot confine them
 */
export async function requireSandbox(copies: string): Promise<void> {
  await using folder = await mkdtempDisposable(join(copies, '.probe-'));
  if (isRoot()) await giveToSandboxUser(folder.path);
  const sandbox = withGrants(await sandboxFor(folder.path), { hasPrivateCopy: true, keepsNetwork: true });
  const { user } = sandbox;
  try {
    await using router = await NamespaceRouter.create({ user, spawn: spawnDirectly }, true);
    const entry = (await router.lease(2, [0])).namespaces.get(0)?.entry(user) ?? [];
    await runTool(spawnDirectly, [...entry, ...confine(sandbox, ['true'])], { user });
  } catch (cause) {
    // The advice for a store's network does not apply here.
    const why = messageOf(cause instanceof LabError ? (cause.cause ?? cause) : cause);
    throw new LabError(
      'environment',
      `This machine cannot confine submissions, so none was run: ${why}\n${remedy}`,
      { cause },
    );
  }
}
