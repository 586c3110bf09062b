import type { VirtualHost } from '../../stages/testbed/host.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import type { Simulator } from '../simulator/simulator.ts';
import { fileStore } from './file-store.ts';
import { threadPool } from './thread-pool.ts';
import { virtualHost } from './virtual-host.ts';

/**
 * Returns a virtual host that stores its runs in files.
 * @param worker the module of the threads with which a search uses further cores
 */
export function localHost(node: TestedNode, simulator: Simulator, worker?: string): VirtualHost<Simulator> {
  return virtualHost(
    { simulator, store: fileStore(node) },
    worker === undefined ? undefined : threadPool(worker),
  );
}
