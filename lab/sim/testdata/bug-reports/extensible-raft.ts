/**
 * The reference node's Raft core with its internal state exposed, so that mutants can modify that state.
 * Unrelated to the openraft library.
 */
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions, State } from '@raft-lab/node/core/state.ts';

export class ExtensibleRaft extends Raft {
  readonly state: State;

  constructor(options: RaftOptions) {
    const seen: { state?: State } = {};
    const { random } = options;
    super({
      ...options,
      // The core's state is private, so capture it through `random`. The core calls `random` with the state
      // as `this`, and makes the first such call in its constructor.
      random: function (this: State): number {
        seen.state ??= this;
        return random();
      },
    });
    if (seen.state === undefined) throw new Error('The core did not call `random` in its constructor, so its state is not accessible.');
    this.state = seen.state;
  }
}
