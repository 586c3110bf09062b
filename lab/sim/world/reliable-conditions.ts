import { realConditions, type SimulatedConditions } from './conditions.ts';

/**
 * The conditions of `raft-lab test` on one machine: nothing goes wrong except what the plan says, and kills are
 * not aimed at disk writes. Grading uses them, so that a rubric is as hard in virtual time as in real time.
 */
export const reliableConditions: SimulatedConditions = { ...realConditions, killDuringWrite: 0 };
