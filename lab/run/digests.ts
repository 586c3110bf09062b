import { certainVoters } from '../formats/history/configurations.ts';
import { storeClient } from './client/choose-client.ts';
import type { RunContext } from './run-context.ts';

/** Longer than for other requests, because a node may hash all its data. */
const requestTimeoutMs = 5_000;
/** Digests are comparable only at one index, so this must exceed the time in which followers apply the last entries. */
const withinMs = 10_000;
/** Each attempt asks every voter for a digest, so attempts are rarer than status polls. */
const retryEveryMs = 250;

/**
 * Records the digest of every running voter, if the adapter has digests. Only those of one log index can be
 * compared, and a write of unknown outcome may still commit. So the voters are asked until their indexes agree.
 */
export async function recordDigests(context: RunContext): Promise<void> {
  const { cluster, configurations, controller, recorder, signal } = context;
  if (cluster.hasDigests !== true) return;
  const hasTime = context.fairTime(withinMs, 2 * withinMs);
  while (hasTime() && !signal.aborted) {
    const voters = certainVoters(configurations.possible).filter((node) => controller.isThere(node));
    const indexes = await Promise.all(
      voters.map(async (node) => {
        const value = await storeClient(cluster.endpoint(node, 'observer'), cluster.token).digest(
          requestTimeoutMs,
        );
        recorder.observe({ f: 'digest', node, value });
        return 'error' in value ? undefined : value.appliedIndex;
      }),
    );
    if (indexes.every((index) => index !== undefined && index === indexes[0])) return;
    await context.sleep(retryEveryMs);
  }
}
