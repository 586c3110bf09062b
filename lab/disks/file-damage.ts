/** Chooses the file and the position that a `corrupt` fault damages, on any kind of cluster. */
import type { Random } from '@raft-lab/workloads';
import type { Damage } from '../formats/history/history.ts';
import type { CorruptFault } from '../formats/plan/plan.ts';

/** A regular file in the data directory of a node that is down. */
export interface StoredFile {
  /** Relative to the data directory. */
  readonly path: string;
  readonly modifiedMs: number;
  readonly content: Uint8Array;
  replace(content: Uint8Array): Promise<void>;
}

export interface StoredData {
  readonly files: readonly StoredFile[];
  wipe(): Promise<void>;
}

/** A store can often repair its newest files from its log or its peers, so the older half is chosen more often. */
const olderWeight = 3;

/** Returns the damage, or the reason why there was nothing to damage. */
export async function damageFiles(
  data: StoredData,
  { how, file: part, at }: Pick<CorruptFault, 'how' | 'file' | 'at'>,
  random: Random,
): Promise<Damage | string> {
  const chosen = chooseFile(
    data.files.filter(({ path }) => path.includes(part ?? '')),
    random,
  );
  if (chosen === undefined)
    return `its data directory has no file with data${part === undefined ? '' : ` whose path contains "${part}"`}`;
  if (how === 'wipe') return data.wipe().then(() => ({ how }));
  const { file, dataBytes } = chosen;
  const rank = at === undefined ? random.int(0, dataBytes - 1) : Math.floor(at * (dataBytes - 1));
  let seen = 0;
  const offset = file.content.findIndex((byte) => byte !== 0 && seen++ === rank);
  const content = new Uint8Array(file.content.subarray(0, how === 'truncate' ? offset : undefined));
  if (how === 'flip') content[offset] = (content[offset] ?? 0) ^ (1 << random.int(0, 7));
  await file.replace(content);
  return { how, file: file.path, offset };
}

/** The square root favours files with much data, and still leaves the small ones a chance. */
function chooseFile(
  files: readonly StoredFile[],
  random: Random,
): { readonly file: StoredFile; readonly dataBytes: number } | undefined {
  const candidates = files
    .toSorted((a, b) => a.modifiedMs - b.modifiedMs || (a.path < b.path ? -1 : 1))
    .map((file) => ({ file, dataBytes: countData(file.content) }))
    .filter(({ dataBytes }) => dataBytes > 0);
  let total = 0;
  const bounds = candidates.map(
    ({ dataBytes }, age) =>
      (total += Math.ceil(Math.sqrt(dataBytes)) * (2 * age < candidates.length ? olderWeight : 1)),
  );
  if (total === 0) return undefined;
  const choice = random.int(1, total);
  return candidates[bounds.findIndex((bound) => choice <= bound)];
}

/** Zeros do not count, because most of a preallocated file is never read. */
function countData(content: Uint8Array): number {
  let count = 0;
  for (let at = content.length - 1; at >= 0; at -= 1) if (content[at] !== 0) count += 1;
  return count;
}
