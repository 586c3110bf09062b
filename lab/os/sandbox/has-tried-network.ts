import { readProc } from '../proc.ts';
import type { ProcessTree } from '../process-tree.ts';

/**
 * Whether a process of a sandbox without a network has tried to reach one, by the kernel's counters. It has then found
 * no route, or asked for a name at the loopback, where no name server listens.
 */
export function hasTriedNetwork(sandbox: ProcessTree): boolean {
  // Bubblewrap's outer process is in this machine's network.
  const inside = sandbox
    .search()
    .find()
    .filter(({ pid }) => pid !== sandbox.group);
  return inside.some(({ pid }) => {
    const table = readProc(`${pid}/net/snmp`);
    return counterIn(table, 'Ip:', 'OutNoRoutes') + counterIn(table, 'Udp:', 'NoPorts') > 0;
  });
}

/** The table of `/proc/net/snmp` has a line of names and a line of values for each protocol. */
export function counterIn(table: string, protocol: string, name: string): number {
  const [names = [], values = []] = table
    .split('\n')
    .map((line) => line.split(' '))
    .filter(([first]) => first === protocol);
  return Number(values[names.indexOf(name)] ?? 0);
}
