/**
 * Mutants that reproduce publicly reported bugs of other Raft implementations. Each mutant is detected by a
 * conformance test case.
 */
import { responses } from './responses.ts';
import { transferBugs } from './transfers.ts';
import { interrupted } from './interrupted.ts';
import { laggingNodeBugs } from './lagging-nodes.ts';
import { logs } from './logs.ts';
import { restarts } from './restarts.ts';
import { state } from './state.ts';
import { terms } from './terms.ts';

export const bugReports = {
  ...state,
  ...interrupted,
  ...logs,
  ...terms,
  ...responses,
  ...transferBugs,
  ...restarts,
  ...laggingNodeBugs,
};
