/** The sizes of volumes, as the engine adds them up: the one way that works with every engine. */
import type Docker from 'dockerode';
import * as z from 'zod';
import { retry } from '../../support/retry.ts';
import { dial } from './engine.ts';

/** Some engines refuse to add up for two callers at a time. The other caller is soon done. */
const triesMax = 20;
const busyMs = 50;
/** An engine's answer for the size of a volume that it cannot read. */
const unknown = -1;

const volumesSchema = z
  .array(z.object({ Name: z.string(), UsageData: z.object({ Size: z.number() }).nullish() }))
  .nullish();
/**
 * From version 1.52 of the engine's API on, `VolumeUsage` has the sizes, and its `Items` only in the answer to
 * a `verbose` question. Older versions have `Volumes` (api/docs/CHANGELOG.md of moby/moby).
 */
const usageSchema = z
  .object({ VolumeUsage: z.object({ Items: volumesSchema }).nullish(), Volumes: volumesSchema })
  .refine((usage) => usage.VolumeUsage != null || usage.Volumes !== undefined, 'it tells of no volumes');

export class VolumeSizes {
  readonly #engine: Docker;
  #look: Promise<ReadonlyMap<string, number> | undefined> | undefined;

  constructor(engine: Docker) {
    this.#engine = engine;
  }

  /**
   * The lengths of all files in these volumes together; undefined if the engine does not tell them.
   * Concurrent callers share one look.
   */
  async sumOf(volumes: readonly string[]): Promise<number | undefined> {
    this.#look ??= this.#ask().finally(() => (this.#look = undefined));
    const sizesByVolume = await this.#look;
    const sizes = volumes.map((volume) => sizesByVolume?.get(volume) ?? unknown);
    return sizes.includes(unknown) ? undefined : sizes.reduce((sum, size) => sum + size, 0);
  }

  /** Whether the engine tells sizes. Without them a node's disk has no limit. */
  async areTold(): Promise<boolean> {
    return (await this.#ask()) !== undefined;
  }

  #ask(): Promise<ReadonlyMap<string, number> | undefined> {
    const mayRepeat = (_error: unknown, tries: number): boolean => tries < triesMax;
    return retry(() => askSizes(this.#engine), mayRepeat, busyMs).catch(() => undefined);
  }
}

/** `df` of the engine's client takes no parameters. Older engines ignore these, and tell of everything. */
async function askSizes(engine: Docker): Promise<Map<string, number>> {
  const answer = await dial(engine, {
    path: '/system/df?',
    method: 'GET',
    options: { type: 'volume', verbose: 'true' },
    statusCodes: { 200: true, 500: 'server error' },
  });
  const usage = usageSchema.parse(answer);
  const volumes = usage.VolumeUsage?.Items ?? usage.Volumes ?? [];
  return new Map(volumes.map(({ Name, UsageData }) => [Name, UsageData?.Size ?? unknown]));
}
