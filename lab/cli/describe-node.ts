import type { ChosenCluster, NodeChoice } from '../cluster/choose-cluster.ts';
import { labCommand } from '../support/lab-command.ts';

type Choice = Omit<NodeChoice, 'cluster'>;

/** Names the node under test by its command, folder or image, or as the reference node. */
export function nameNode({ cmd, course, image, mutant, variant }: Choice): string {
  const started = course ?? (typeof cmd === 'object' ? cmd.join(' ') : cmd);
  const named = [started, image].filter((name) => name !== undefined).join(' in ');
  if (named !== '') return named;
  const mutation = mutant === undefined ? '' : ` with the mutation ${mutant}`;
  const variants = variant === undefined ? '' : ` with the variants ${variant}`;
  return `the reference node${mutation}${variants}`;
}

/**
 * Describes the node under test. If that is the lab's reference node, the description also shows users how to
 * test their own node instead.
 */
export function describeNode(choice: Choice, kind: ChosenCluster['kind'], command = 'doctor'): string {
  const text = `${nameNode(choice)}, ${kind === 'docker' ? 'in three containers' : 'as three processes'}`;
  const isOwn = (choice.course ?? choice.cmd ?? choice.image) !== undefined;
  return isOwn ? text : `${text}. To test yours: ${labCommand} ${command} --cmd './my-node'`;
}
