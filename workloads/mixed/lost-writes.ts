import type { RegisterOperation } from '../workload.ts';

/** The only write to a key, and the reads that began after its acknowledgement. */
export interface LostWrite {
  readonly write: RegisterOperation;
  /** The reads that returned no value or another one. */
  readonly misses: readonly RegisterOperation[];
  readonly hits: readonly RegisterOperation[];
}

/** Returns the number of keys whose only write was acknowledged, and those of the writes that a read missed. */
export function lostWrites(operations: readonly RegisterOperation[]): {
  readonly acknowledged: number;
  readonly lost: readonly LostWrite[];
} {
  const writes = [...Map.groupBy(operations, ({ input }) => input.key).values()].flatMap((ofKey) => {
    const [write, second] = ofKey.filter(({ input }) => input.f !== 'read');
    if (write?.outcome !== 'ok' || write.input.f !== 'write' || second !== undefined) return [];
    const { value } = write.input;
    const reads = ofKey.filter(({ call, outcome }) => outcome === 'ok' && call > write.return);
    const isHit = ({ output }: RegisterOperation): boolean => output?.value === value;
    return [{ write, misses: reads.filter((read) => !isHit(read)), hits: reads.filter(isHit) }];
  });
  return { acknowledged: writes.length, lost: writes.filter(({ misses }) => misses.length > 0) };
}
