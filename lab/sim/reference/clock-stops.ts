/**
 * Clients get their responses through promises. To keep the order of events deterministic, the virtual clock
 * must not advance until the client has handled the response.
 */
import type { Composition } from '@raft-lab/node/runtime/composition.ts';
import type { Scheduler } from '../world/virtual-time.ts';

/**
 * Wraps a node's Raft core and state machine. Whenever one of them completes a client request, the virtual
 * clock waits until the client has handled the response.
 * @param incarnation identifies the node's current process. It is used to recognise commands from this
 * process's own clients, since applying such a command completes a request.
 */
export function withClockStops(parts: Composition, incarnation: number, time: Scheduler): Composition {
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
