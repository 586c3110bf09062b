/** Creates the volumes that stand in for the user's volumes and folders. */
import { hash } from 'node:crypto';
import type { FreshVolume } from '../../compose/storage.ts';
import { allFinished, labelsOf } from '../engine.ts';
import { prepareRouterImage } from '../images/router-image.ts';
import { tarArchive } from '../tar.ts';
import { boundTo } from './bound-volumes.ts';
import { copyOf } from './file-copies.ts';
import type Docker from 'dockerode';

export function idOf({ key }: FreshVolume): string {
  return hash('sha256', key).slice(0, 12);
}

export class ServiceVolumes {
  readonly #engine: Docker;
  readonly #runId: string;
  readonly #directories: ReadonlyMap<string, string>;
  readonly #generations = new Map<string, number>();

  /** @param directories by key, where the volumes on a node's disk are stored on the engine's machine */
  constructor(engine: Docker, runId: string, directories: ReadonlyMap<string, string>) {
    this.#engine = engine;
    this.#runId = runId;
    this.#directories = directories;
  }

  nameOf(volume: FreshVolume): string {
    return `raft-lab-${this.#runId}-${idOf(volume)}-${this.#generations.get(volume.key)}`;
  }

  /** A volume that is created again gets a new name, since a setup service's container may hold the old one. */
  async create(wanted: readonly FreshVolume[]): Promise<void> {
    const engine = this.#engine;
    const labels = labelsOf(this.#runId);
    const volumes = [...new Map(wanted.map((volume) => [volume.key, volume])).values()];
    for (const { key } of volumes) this.#generations.set(key, (this.#generations.get(key) ?? 0) + 1);
    await allFinished(
      volumes.map((volume) => {
        const device = this.#directories.get(volume.key);
        const options = device === undefined ? {} : boundTo(device);
        return engine.createVolume({ Name: this.nameOf(volume), Labels: labels, DriverOpts: options });
      }),
    );
    const filled = volumes.filter(({ folder, isAdded }) => folder !== undefined || isAdded === true);
    if (filled.length === 0) return;
    // The engine writes to a volume only through a container, which need not start.
    const container = await engine.createContainer({
      Image: await prepareRouterImage(engine),
      Labels: labels,
      Entrypoint: ['sh'],
      HostConfig: {
        NetworkMode: 'none',
        Binds: filled.map((volume) => `${this.nameOf(volume)}:/${idOf(volume)}`),
      },
    });
    for (const volume of filled) {
      const [{ folder }, name] = [volume, idOf(volume)];
      const members = folder === undefined ? [{ name }] : await copyOf(engine, folder, name, volume);
      await container.putArchive(await tarArchive(members), { path: '/' });
    }
    await container.remove();
  }
}
