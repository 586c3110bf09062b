import { openGuestProcess } from './guest-process.ts';
import type { Guest, GuestProgram } from './guest.ts';
import { ThreadGuest } from './typescript/thread-guest.ts';

/** Returns a new incarnation, which waits for its event `start`. */
export function openGuest({ launch }: Pick<GuestProgram, 'launch'>): Guest {
  if (typeof launch === 'function') return launch();
  const { script, directory } = launch;
  const openProcess = (): Guest => openGuestProcess(launch);
  return script === undefined ? openProcess() : new ThreadGuest({ script, directory, openProcess });
}
