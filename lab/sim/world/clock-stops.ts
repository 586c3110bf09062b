/**
 * A client is answered through a promise. The clock stands still then, until the client has acted on it, so
 * that the order of events is the same in every run.
 */
import type { Composition } from '@raft-lab/node/runtime/composition.ts';
import type { VirtualTime } from './virtual-time.ts';

/**
 * The same parts, which tell the clock when they answer somebody.
 * @param incarnation by which the node knows its own clients' commands
 */
export function withClockStops(parts: Composition, incarnation: number, time: VirtualTime): Composition {
  return {
    ...parts,
    createRaft(options) {
      const core = parts.createRaft(options);
      const takeEffects = core.takeEffects.bind(core);
      core.takeEffects = () => {
        const effects = takeEffects();
        const { reads, refused, changes } = effects;
        if (reads.length + refused.length + changes.length > 0) time.settled();
        return effects;
      };
      return core;
    },
    createRegisters() {
      const registers = parts.createRegisters();
      const apply = registers.apply.bind(registers);
      registers.apply = (entry) => {
        const applied = apply(entry);
        if (applied?.command.incarnation === incarnation) time.settled();
        return applied;
      };
      return registers;
    },
  };
}
