import type { Clients } from './clients.ts';
import type { RunContext } from './run-context.ts';

const fullLoadMs = 2_000;
const requestEveryMs = 1_000;

/**
 * Awaits `work`, and reduces the load to a few requests if that takes long. Under full load, a leader may compact
 * its log faster than it can send a large snapshot, so that a new node never catches up.
 */
export async function withLightLoad(
  context: RunContext,
  clients: Clients,
  work: Promise<void>,
): Promise<void> {
  const { keeper } = context;
  const done = new AbortController();
  const signal = AbortSignal.any([context.signal, done.signal]);
  const reduce = async (): Promise<void> => {
    await context.sleep(fullLoadMs, signal);
    for (const node of keeper.nodes) clients.avoid(node);
    for (let n = 0; !signal.aborted; n += 1) {
      for (const node of keeper.running)
        for (const f of ['write', 'read'] as const) clients.sendBurst(node, f, 1, `light-${n}`);
      await context.sleep(requestEveryMs, signal);
    }
    for (const node of keeper.nodes) clients.stopAvoiding(node);
  };
  await Promise.all([work.finally(() => done.abort()), reduce()]);
}
