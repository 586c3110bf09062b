import { loadTypeScript } from '../worker/typescript-guest.ts';
import type { GuestProgram } from '../../../sim/guest/guest.ts';

/** Runs a `raft.ts` in this thread, as the tutorial's page does. That is several times as fast as in child processes. */
export function threadGuest(text: string): GuestProgram {
  return { launch: loadTypeScript(text), sources: [{ path: 'raft.ts', text }] };
}
