/**
 * Mutants that reproduce publicly reported bugs of other Raft implementations. One conformance test case
 * detects each.
 */
import { responses } from './answers.ts';
import { handovers } from './handovers.ts';
import { interrupted } from './interrupted.ts';
import { latecomers } from './latecomers.ts';
import { logs } from './logs.ts';
import { restarts } from './restarts.ts';
import { state } from './state.ts';
import { terms } from './terms.ts';

export const bugReports = { ...state, ...interrupted, ...logs, ...terms, ...responses, ...handovers, ...restarts, ...latecomers };
