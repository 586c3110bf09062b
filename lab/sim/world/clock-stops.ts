/**
 * Clients get their responses through promises. To keep the order of events deterministic, the virtual clock
 * must not advance until the client has handled the response.
 */
import type { Composition } from '@raft-lab/node/runtime/composition.ts';
import type { VirtualTime } from './virtual-time.ts';

/**
 * Wraps a node's components so that they make the clock yield whenever they complete a client request.
 * @param incarnation identifies the commands that this node's own clients submitted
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
