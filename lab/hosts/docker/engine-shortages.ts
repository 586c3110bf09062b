import type Docker from 'dockerode';
import { diskSpace, mebibyte, thisMachine } from '../../os/limits/machine.ts';
import { ShortageWatch } from '../../os/limits/shortage-watch.ts';
import { isInVirtualMachine, type EngineSystem } from './lab-machine.ts';
import { memoryMebibytes } from './limits.ts';

/** For the kernel, the engine and the proxies. */
const reservedMebibytes = 512;

/** What fits on an engine whose machine the lab cannot watch: a virtual or a remote one. */
export interface EngineCapacity {
  readonly cores: number;
  /** How many nodes can all use as much memory as their limit allows. */
  readonly nodesMax: number;
  /** The limit behind `nodesMax`, as a phrase. */
  readonly name: string;
}

/** Returns undefined if the containers run on this machine, whose own limits then apply. */
export async function capacityOf(engine: Docker): Promise<EngineCapacity | undefined> {
  const info = (await engine.info()) as EngineSystem & { readonly NCPU: number; readonly MemTotal: number };
  if (isLocal(engine, info)) return undefined;
  const mebibytes = Math.round(info.MemTotal / mebibyte);
  return {
    cores: info.NCPU,
    nodesMax: Math.max(1, Math.floor((mebibytes - reservedMebibytes) / memoryMebibytes)),
    name: `the container engine's memory (${mebibytes} MiB)`,
  };
}

function isLocal({ modem }: Pick<Docker, 'modem'>, system: EngineSystem): boolean {
  return !isInVirtualMachine(system) && Reflect.get(modem, 'socketPath') !== undefined;
}

/**
 * Watches what the containers of a local engine share: its disk and the machine's memory. The kernel's counters are
 * left out, because they also count a container that reaches its own limits.
 */
export function watchEngine(engine: Pick<Docker, 'modem'>, system: EngineSystem): ShortageWatch {
  const { DockerRootDir: folder = '' } = system;
  return new ShortageWatch(() => ({
    limits: isLocal(engine, system)
      ? [thisMachine().wholeMemory(), ...diskSpace('the container engine', folder)]
      : [],
    refusals: {},
  }));
}
