/**
 * The reference node's Raft core with its internal state exposed, so that mutants can modify that state.
 * Unrelated to the openraft library.
 */
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { State } from '@raft-lab/node/core/state.ts';

export class ExtensibleRaft extends Raft {
  declare readonly state: State;
}
