/** Volumes that are stored in a given directory of the engine's machine. */
import type Docker from 'dockerode';
import type { RootShell } from '../../../disks/loop-disk.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { labelsOf } from '../engine.ts';

/** The engine mounts such a volume at each start of a container, which so sees the disk after a power cut. */
export function boundTo(device: string): Record<string, string> {
  return { type: 'none', o: 'bind', device };
}

const capableEngines = new WeakSet<Docker>();

/**
 * Tries such a volume once. Docker Desktop may look for the directory on the user's machine instead.
 * @param directory a path on the engine's machine that does not exist yet
 * @throws if a container does not see the directory
 */
export async function requireBoundVolumes(
  engine: Docker,
  shell: RootShell,
  { runId, image, directory }: Readonly<Record<'runId' | 'image' | 'directory', string>>,
): Promise<void> {
  if (capableEngines.has(engine)) return;
  const [name, labels] = [`raft-lab-${runId}-bound`, labelsOf(runId)];
  await shell('mkdir -p "$1/marker"', directory);
  try {
    // If the probe fails, its volume and its container are removed with the run.
    await engine.createVolume({ Name: name, Labels: labels, DriverOpts: boundTo(directory) });
    const container = await engine.createContainer({
      Image: image,
      Labels: labels,
      Entrypoint: ['sh', '-c', '[ -d /bound/marker ]'],
      HostConfig: { NetworkMode: 'none', Binds: [`${name}:/bound`] },
    });
    await container.start();
    const { StatusCode: code } = (await container.wait()) as { readonly StatusCode: number };
    if (code !== 0) throw new Error('a container sees another directory');
    await container.remove();
    await engine.getVolume(name).remove();
  } catch (cause) {
    throw new Error(`the engine cannot put a volume on one: ${messageOf(cause).trim()}`, { cause });
  }
  capableEngines.add(engine);
}
