import type Docker from 'dockerode';

const known = new WeakMap<Docker, readonly string[]>();

export async function securityOptionsOf(engine: Docker): Promise<readonly string[]> {
  const options =
    known.get(engine) ??
    ((await engine.info()) as { SecurityOptions?: readonly string[] }).SecurityOptions ??
    [];
  known.set(engine, options);
  return options;
}

/** @param engineOptions the `SecurityOptions` of the container engine's `/info` response */
export function isRootless(engineOptions: readonly string[]): boolean {
  return engineOptions.some((option) => option.includes('name=rootless'));
}

/**
 * Returns what a run loses on this engine, or undefined if the engine is not rootless. A rootless one keeps its bridges
 * and mounts in namespaces of its own, which the lab cannot reach.
 */
export async function rootlessLoss(engine: Docker): Promise<string | undefined> {
  const options = await securityOptionsOf(engine);
  return isRootless(options)
    ? 'The container engine is rootless, so the lab cannot capture messages or cut the power in its containers.'
    : undefined;
}
