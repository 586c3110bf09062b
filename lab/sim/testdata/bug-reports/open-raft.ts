/** The reference core with its internal state exposed, so that mutants can modify it. */
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions, State } from '@raft-lab/node/core/state.ts';

export class OpenRaft extends Raft {
  readonly state: State;

  constructor(options: RaftOptions) {
    const seen: { state?: State } = {};
    const { random } = options;
    super({
      ...options,
      // The core calls `random` as a method of its state, first in its constructor, so `this` reveals the
      // state.
      random: function (this: State): number {
        seen.state ??= this;
        return random();
      },
    });
    if (seen.state === undefined) throw new Error('The core did not call `random` in its constructor, so its state is not accessible.');
    this.state = seen.state;
  }
}
