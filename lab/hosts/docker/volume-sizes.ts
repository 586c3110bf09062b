/** Measures volumes: directly if the lab can read them, and otherwise through the container engine's API. */
import { access, constants } from 'node:fs/promises';
import type Docker from 'dockerode';
import * as z from 'zod';
import { retry } from '../../support/retry.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { dial } from './engine.ts';
import type { Volume } from './node-volume.ts';

/**
 * The maximum number of attempts at a request for volume sizes. Some container engines reject concurrent
 * requests of this kind.
 */
const triesMax = 20;
const busyMs = 50;
/** The size that the container engine reports for a volume that it cannot read. */
const unknown = -1;

const volumesSchema = z
  .array(z.object({ Name: z.string(), UsageData: z.object({ Size: z.number() }).nullish() }))
  .nullish();
/**
 * Since API version 1.52, the sizes are in `VolumeUsage.Items`, and only for a `verbose` request. Older
 * versions have `Volumes` (api/docs/CHANGELOG.md of moby/moby).
 */
const usageSchema = z
  .object({ VolumeUsage: z.object({ Items: volumesSchema }).nullish(), Volumes: volumesSchema })
  .refine(
    (usage) => usage.VolumeUsage != null || usage.Volumes !== undefined,
    'the response lists no volumes',
  );

export class VolumeSizes {
  readonly #engine: Docker;
  #pending: Promise<ReadonlyMap<string, number> | undefined> | undefined;

  constructor(engine: Docker) {
    this.#engine = engine;
  }

  /** Returns the total size of the files in these volumes, or undefined if it is unknown. */
  async measure(volumes: readonly Volume[]): Promise<number | undefined> {
    const sizes = await Promise.all(volumes.map(({ directory }) => readableBytesIn(directory)));
    const total = sizes.reduce((sum, size) => sum + size, 0);
    return Number.isFinite(total) ? total : this.sumOf(volumes.map(({ name }) => name));
  }

  /**
   * Asks the container engine for the total size, and returns undefined if it reports none. The engine walks all
   * its volumes for each request, so concurrent callers share one.
   */
  async sumOf(volumes: readonly string[]): Promise<number | undefined> {
    this.#pending ??= this.#fetchSizes().finally(() => (this.#pending = undefined));
    const sizesByVolume = await this.#pending;
    const sizes = volumes.map((volume) => sizesByVolume?.get(volume) ?? unknown);
    return sizes.includes(unknown) ? undefined : sizes.reduce((sum, size) => sum + size, 0);
  }

  /**
   * Whether the container engine reports volume sizes. Without them, a node's disk usage cannot be limited.
   */
  async areAvailable(): Promise<boolean> {
    return (await this.#fetchSizes()) !== undefined;
  }

  #fetchSizes(): Promise<ReadonlyMap<string, number> | undefined> {
    const mayRepeat = (_error: unknown, tries: number): boolean => tries < triesMax;
    return retry(() => requestSizes(this.#engine), mayRepeat, busyMs).catch(() => undefined);
  }
}

/**
 * Counts sparse files at their full length, as the container engine does. Returns Infinity if the directory, or a
 * part of it, cannot be read from this machine.
 */
function readableBytesIn(directory: string): Promise<number> {
  return access(directory, constants.R_OK).then(
    async () => (await diskUseOf(directory, ({ size }) => size)).bytes,
    () => Infinity,
  );
}

/**
 * Requests the volume sizes with a raw API call, because dockerode's `df` accepts no query parameters. Older
 * container engines ignore the parameters and also report images and containers.
 */
async function requestSizes(engine: Docker): Promise<Map<string, number>> {
  const response = await dial(engine, {
    path: '/system/df?',
    method: 'GET',
    options: { type: 'volume', verbose: 'true' },
    statusCodes: { 200: true, 500: 'server error' },
  });
  const usage = usageSchema.parse(response);
  const volumes = usage.VolumeUsage?.Items ?? usage.Volumes ?? [];
  return new Map(volumes.map(({ Name, UsageData }) => [Name, UsageData?.Size ?? unknown]));
}
