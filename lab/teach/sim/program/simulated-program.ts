import type { GuestProgram } from '../guest/guest.ts';
import type { GoProgram } from '../go/go-program.ts';

/** A student's Raft in a form that the simulator runs. */
export type SimulatedProgram = GoProgram | GuestProgram;
