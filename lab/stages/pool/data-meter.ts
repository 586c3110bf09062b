/** Measures the data of a pool's nodes, one cluster at a time, because reading all their files would slow the lab. */
import { readdir } from 'node:fs/promises';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { dataDirectoryIn, runDirectoriesOf } from '../../os/run-directory.ts';

export class DataMeter {
  /** The size of each node's data by run directory, with the oldest measurement first. */
  readonly #sizes = new Map<string, readonly number[]>();
  #isMeasuring = false;

  /**
   * Returns the latest size of each node's data, and starts another measurement.
   * @param drivers the processes that create the clusters
   */
  read(drivers: readonly number[]): number[] {
    if (!this.#isMeasuring) {
      this.#isMeasuring = true;
      // A cluster may be removed while it is measured.
      void this.#measure(drivers)
        .catch(() => undefined)
        .finally(() => (this.#isMeasuring = false));
    }
    return [...this.#sizes.values()].flat();
  }

  async #measure(drivers: readonly number[]): Promise<void> {
    const directories = await runDirectoriesOf(drivers);
    for (const known of this.#sizes.keys()) if (!directories.includes(known)) this.#sizes.delete(known);
    const [oldest] = this.#sizes.keys();
    const unmeasured = directories.find((directory) => !this.#sizes.has(directory));
    for (const directory of [oldest, unmeasured].filter((each) => each !== undefined)) {
      const uses = await Promise.all(
        (await readdir(directory, { withFileTypes: true }))
          .filter((entry) => entry.isDirectory())
          .map(({ name }) => diskUseOf(dataDirectoryIn(directory, name))),
      );
      this.#sizes.delete(directory);
      this.#sizes.set(directory, uses.map(({ bytes }) => bytes).filter(Number.isFinite));
    }
  }
}
