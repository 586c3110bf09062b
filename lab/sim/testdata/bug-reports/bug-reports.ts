/** Wrong nodes after public bug reports of other implementations of Raft, each found by one question. */
import { answers } from './answers.ts';
import { handovers } from './handovers.ts';
import { interrupted } from './interrupted.ts';
import { latecomers } from './latecomers.ts';
import { logs } from './logs.ts';
import { restarts } from './restarts.ts';
import { state } from './state.ts';
import { terms } from './terms.ts';

export const bugReports = { ...state, ...interrupted, ...logs, ...terms, ...answers, ...handovers, ...restarts, ...latecomers };
