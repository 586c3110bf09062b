import type { ChosenCluster, NodeChoice } from '../cluster/choose-cluster.ts';
import { labCommand } from '../support/lab-command.ts';

/** Names the examined node; for the lab's own node, also says how to name another. */
export function nodeInWords(
  { cmd, course, image, mutant }: Omit<NodeChoice, 'cluster'>,
  kind: ChosenCluster['kind'],
  command = 'doctor',
): string {
  const where = kind === 'docker' ? 'in three containers' : 'as three processes';
  const started = course ?? (typeof cmd === 'object' ? cmd.join(' ') : cmd);
  const named = [started, image].filter((name) => name !== undefined).join(' in ');
  if (named !== '') return `${named}, ${where}`;
  const broken = mutant === undefined ? '' : ` with one broken rule, ${mutant}`;
  return `the lab’s own node${broken}, ${where}. For yours: ${labCommand} ${command} --cmd './my-node'`;
}
