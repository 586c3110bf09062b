/** Rebuilds a simulator in a worker thread, which can receive only its program. */
import { isGuest } from '../../teach/sim/guest/guest.ts';
import { goSimulator } from '../../teach/sim/simulator/go-simulator.ts';
import { guestSimulator } from '../../teach/sim/simulator/guest-simulator.ts';
import { referenceSimulator } from './reference-simulator.ts';
import type { Simulator } from './simulator.ts';

export function simulatorOf(program: Simulator['program']): Simulator {
  if ('kind' in program) return referenceSimulator(program);
  return isGuest(program) ? guestSimulator(program) : goSimulator(program);
}
