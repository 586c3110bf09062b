import type { Command } from 'commander';
import { commands } from '../../../../lab/cli/commands.ts';
import { examples } from '../../../../lab/cli/help.ts';
import { buildProgram } from '../../../../lab/cli/program.ts';
import { markdownTable, type MarkdownBlock } from '../../../../bench/support/markdown-table.ts';
import { capitalized, code, prose } from './text.ts';

export async function commandsPage(): Promise<MarkdownBlock[]> {
  const blocks: MarkdownBlock[] = [
    '# Commands',
    'Most work needs two commands. `verify` looks for a bug, and `replay` repeats a failure from the file that the failure names, its [reproducer](reproducers.md):',
    [
      '```sh',
      "./raft-lab verify --cmd './my-node'",
      './raft-lab replay store/conformance/one-vote.json',
      '```',
    ],
    'In a clone of the lab, the program is `./raft-lab`. In a project that has [installed the package](../start/install.md), it is `npx raft-lab`. This page has the same options as `--help`, and all commands use the same [exit codes](results.md#exit-codes).',
    markdownTable(
      ['command', 'use it to'],
      commands.map(({ name, summary }) => [`[${code(name)}](#raft-lab-${name})`, summary]),
    ),
    'If you repeat a flag that takes a list, such as `--only`, all of its values count. Any other flag that gets two different values is a usage error.',
  ];
  for (const { name } of commands) {
    const program = await buildProgram([name], () => undefined);
    for (const command of program.commands)
      if (command.name() === name) blocks.push(...section(command, name));
  }
  return blocks;
}

function section(command: Command, name: string): MarkdownBlock[] {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const groups = Map.groupBy(options, ({ helpGroupHeading = 'Options:' }) => helpGroupHeading);
  return [
    `## raft-lab ${name}`,
    `${capitalized(prose(command.description()))}.`,
    ['```text', `raft-lab ${name} ${command.usage()}`, '```'],
    help.visibleArguments(command).map((each) => `- ${code(each.name())}: ${prose(each.description)}.`),
    exampleBlock(name),
    ...[...groups].map(([heading, group]) =>
      markdownTable(
        [heading.replace(/:$/, '').toLowerCase(), 'meaning'],
        group.map((option) => [code(option.flags), prose(help.optionDescription(option))]),
      ),
    ),
    ...command.commands.flatMap((each) => section(each, `${name} ${each.name()}`)),
  ];
}

function exampleBlock(name: string): MarkdownBlock {
  const lines = (examples[name] ?? []).flatMap(([title, args]) => [
    ...(title === '' ? [] : ['', `# ${title}`]),
    `./raft-lab ${name} ${args}`.trimEnd(),
  ]);
  return lines.length === 0 ? [] : ['```sh', ...lines.slice(1), '```'];
}
