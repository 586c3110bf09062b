/**
 * Checks that the lab's signals reach the process that listens on a node's client port. Otherwise a kill or
 * pause would miss the node, and a correct node could look faulty.
 */
import { LabError } from '../../support/lab-error.ts';
import { whyNoLinux } from '../../support/linux-facilities.ts';
import { isForeign, notControlled } from '../../os/kill-all.ts';
import { listenersOn } from './listeners.ts';
import { ProcessTree, type NodeProcesses } from '../../os/process-tree.ts';
import { groupsListeningOn } from '../../os/ps.ts';

interface ReadyNode {
  readonly id: string;
  readonly clientAddress: string;
  readonly namespace?: { readonly pid: number } | undefined;
  readonly command: readonly string[];
  readonly directory: string;
}

/** Whether each command's node leaves its process group. `lsof` is slow, so only the first node is checked. */
const escapesByCommand = new Map<string, Promise<boolean>>();

/** The commands and nodes that have passed in a network of their own, where no stranger can take the port. */
const controlled = new Set<string>();

/** @throws LabError `environment` */
export async function requireControl(node: ReadyNode, processes: NodeProcesses): Promise<void> {
  const { id, clientAddress, command, directory } = node;
  const cannot = `The lab cannot pause or kill ${id}: the process that listens at ${clientAddress}`;
  if (processes instanceof ProcessTree) {
    const checked = node.namespace && JSON.stringify([directory, command, id]);
    if (checked !== undefined && controlled.has(checked)) return;
    const found = processes.search().find();
    if (found.some(isForeign)) throw notControlled(`pause or kill ${id}`, found);
    const listeners = await listenersOn(portOf(clientAddress), found, node.namespace?.pid);
    if (checked !== undefined && typeof listeners !== 'string') controlled.add(checked);
    if (listeners !== 'outsider') return;
    throw new LabError(
      'environment',
      `${cannot} is not a descendant of its command. Start the node directly, not through a service such as docker, systemd-run or tmux. For a container, use --image.`,
    );
  }
  const key = JSON.stringify([directory, command]);
  const escapes =
    escapesByCommand.get(key) ??
    groupsListeningOn(portOf(clientAddress)).then(
      (groups) => groups.length > 0 && !groups.includes(processes.group),
    );
  escapesByCommand.set(key, escapes);
  if (!(await escapes)) return;
  throw new LabError(
    'environment',
    `${cannot} is not in the process group of its command. Following it needs Linux, and ${whyNoLinux()}. Start the node directly, not through timeout, setsid, sudo or a service such as docker. For a container, use --image.`,
  );
}

export function portOf(address: string): number {
  return Number(address.split(':').at(-1));
}
