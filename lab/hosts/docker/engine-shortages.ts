import type Docker from 'dockerode';
import { diskSpace, thisMachine } from '../../os/limits/machine.ts';
import { ShortageWatch } from '../../os/limits/shortage-watch.ts';
import { isInVirtualMachine, type EngineSystem } from './lab-machine.ts';

/**
 * Watches what the containers of a local engine share: its disk and the machine's memory. The kernel's counters are
 * left out, because they also count a container that reaches its own limits.
 */
export function watchEngine(engine: Pick<Docker, 'modem'>, system: EngineSystem): ShortageWatch {
  const { DockerRootDir: folder = '' } = system;
  const isLocal = !isInVirtualMachine(system) && Reflect.get(engine.modem, 'socketPath') !== undefined;
  return new ShortageWatch(() => ({
    limits: isLocal ? [thisMachine().wholeMemory(), ...diskSpace('the container engine', folder)] : [],
    refusals: {},
  }));
}
