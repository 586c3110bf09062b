/** The other end of `spawner-process.ts`. When the lab is gone, it kills its children and exits. */
import { messageOf } from '../../support/lab-error.ts';
import { signalTo } from '../proc.ts';
import { lowerPriority, relaxScheduling } from './priority.ts';
import { spawnDirectly, type Child, type SpawnRequest } from './spawn.ts';
import type { SpawnerEvent, SpawnerMessage } from './spawner-process.ts';

const children = new Map<number, Child>();

async function start(id: number, request: SpawnRequest): Promise<void> {
  const report = (event: SpawnerEvent): void =>
    void process.send?.([id, event], undefined, {}, () => undefined);
  try {
    const child = await spawnDirectly(request, (descriptor, chunk) =>
      report({ kind: 'output', descriptor, latin1: chunk.toString('latin1') }),
    );
    children.set(id, child);
    if (request.isLowPriority === true) lowerPriority(child);
    report({ kind: 'started', group: child.group });
    report({ kind: 'exited', exit: await child.exited });
    children.delete(id);
    await child.closed;
  } catch (error) {
    report({ kind: 'failed', reason: messageOf(error) });
  }
  report({ kind: 'closed' });
}

relaxScheduling();
process.on('message', ([id, request]: SpawnerMessage) => {
  if (request === 'kill') children.get(id)?.kill();
  // Messages that arrived while this module loaded are delivered even after `disconnect`.
  else if (process.connected) void start(id, request);
});
process.on('disconnect', () => {
  // The watchdog does not know a child whose start the lab has not seen.
  for (const { group } of children.values()) signalTo(-group.pid, 'SIGKILL');
  process.exit(0);
});
