import type { GuestProgram } from '../guest/guest.ts';
import type { CourseProgram } from './course-program.ts';

/** A student's Raft in a form that the simulator runs. */
export type SimulatedProgram = CourseProgram | GuestProgram;
