/** Shows a recorded node. The record may be hostile, so no part of it can hide another, or leave its quotes. */
import { resolve } from 'node:path';
import { nodeArguments, type NodeSpec } from '../cluster/node-spec.ts';
import { recordedSpec, type NodeRecord } from '../results/run-store/node-record.ts';
import { mask, placeholder } from '../support/secrets.ts';
import { shellWord } from '../support/shell-word.ts';

/** Spells out the characters that move a terminal's cursor, change the direction of a text, or are invisible. */
export function printable(text: string): string {
  return text.replaceAll(
    /[\p{C}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`,
  );
}

export function recordedCommand({ node, project, speaks, env }: NodeRecord): string {
  const variables = Object.entries(env).map((entry) => `${shellWord(entry.join('='))} `);
  const build = project === undefined ? '' : `, after the build of ${shellWord(project)}`;
  const adapter = speaks === undefined ? '' : `, with the adapter ${shellWord(speaks)}`;
  return `${variables.join('')}${programOf(node)}${build}${adapter}`;
}

function programOf(node: NodeRecord['node']): string {
  switch (node.kind) {
    case 'reference':
      return 'the reference node';
    case 'command':
      return `${node.argv.map(shellWord).join(' ')}, in ${shellWord(node.directory)}`;
    case 'image':
      return `the image ${shellWord(node.image)}`;
    case 'compose':
      return `the Compose file ${shellWord(node.file)}`;
    case 'course':
      return `the Raft in ${shellWord(node.folder)}`;
  }
}

/** Returns the arguments of `replay` that name the recorded node, with a placeholder for each secret. */
export function argumentsOf(record: NodeRecord): string {
  const { node, project, withheld } = record;
  const env = { ...record.env, ...Object.fromEntries(withheld.map((name) => [name, placeholder])) };
  const spec: NodeSpec = { ...recordedSpec(record), cluster: 'auto', env };
  // A folder is absolute, so that it cannot pass for a flag.
  if (project !== undefined)
    return [shellWord(resolve(project)), ...nodeArguments({ ...spec, isNamedByAdapter: true })].join(' ');
  if (node.kind !== 'command') return nodeArguments(spec).join(' ');
  const [program, ...rest] = node.argv;
  const argv = [program, ...rest.map((word) => word.replaceAll(mask, placeholder))] as const;
  return nodeArguments({ ...spec, program: { ...node, argv, directory: resolve(node.directory) } }).join(' ');
}
