import type { ChosenCluster, NodeChoice } from '../cluster/choose-cluster.ts';
import { labCommand } from '../support/lab-command.ts';

/**
 * Describes the node under test. If that is the lab's reference node, the description also shows users how to
 * test their own node instead.
 */
export function describeNode(
  { cmd, course, image, mutant, variant }: Omit<NodeChoice, 'cluster'>,
  kind: ChosenCluster['kind'],
  command = 'doctor',
): string {
  const where = kind === 'docker' ? 'in three containers' : 'as three processes';
  const started = course ?? (typeof cmd === 'object' ? cmd.join(' ') : cmd);
  const named = [started, image].filter((name) => name !== undefined).join(' in ');
  if (named !== '') return `${named}, ${where}`;
  const mutation = mutant === undefined ? '' : ` with the mutation ${mutant}`;
  const variants = variant === undefined ? '' : ` with the variants ${variant}`;
  return `the reference node${mutation}${variants}, ${where}. To test yours: ${labCommand} ${command} --cmd './my-node'`;
}
