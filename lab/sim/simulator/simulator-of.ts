/** Rebuilds a simulator in a worker thread, which can receive only its program. */
import { isGuest } from '../guest/guest.ts';
import { goSimulator } from './go-simulator.ts';
import { guestSimulator } from './guest-simulator.ts';
import { referenceSimulator } from './reference-simulator.ts';
import type { Simulator } from './simulator.ts';

export function simulatorOf(program: Simulator['program']): Simulator {
  if ('kind' in program) return referenceSimulator(program);
  return isGuest(program) ? guestSimulator(program) : goSimulator(program);
}
