/** `raft-lab new`: creates a starter node, a YAML adapter, or an autograder for Gradescope. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Option, type Command } from 'commander';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import { labCommand } from '../support/lab-command.ts';
import { messageOf, usage } from '../support/lab-error.ts';
import { labRoot } from '../support/lab-root.ts';
import { shellWord } from '../support/shell-word.ts';
import { packAutograder, type AutograderOptions } from './handout/autograder.ts';
import { requireLanguage, workflowFile, writeStarter, type StarterOptions } from './handout/starter.ts';
import { rejectFlags } from './reject-flags.ts';

type NewOptions = StarterOptions & AutograderOptions;

export function defineNew(command: Command): void {
  command
    .argument(
      '<language>',
      'go, java, python, rust or typescript; adapter, to test an existing store; or gradescope',
    )
    .argument(
      '[folder]',
      'the folder to create the node in, or the file (default: store.yaml or autograder.zip)',
    )
    .option('--lab <repository@ref>', "where on GitHub a starter's README and workflow get the lab")
    .addOption(
      new Option('--step <ids>', 'the labs that the workflow or the autograder tests, such as 1,2').conflicts(
        ['part', 'rubric', 'skeleton'],
      ),
    )
    .option('--part <names>', 'the parts of the rubric that it tests')
    .option('--waive <names>', 'gradescope: the recommendations that --step does not require')
    .option('--rubric <file>', 'gradescope: the rubric')
    .option('--skeleton <directory>', "gradescope: the course's skeleton, with its tests")
    .option(
      '--languages <names>',
      'gradescope: the toolchains to install (default: all, or go with --skeleton)',
    )
    .action(async (kind: string, path: string | undefined, options: NewOptions) => {
      process.stdout.write(`${await create(command, kind, path, options)}\n`);
    });
}

function create(
  command: Command,
  kind: string,
  path: string | undefined,
  options: NewOptions,
): Promise<string> {
  if (kind === 'gradescope') {
    rejectFlags(command, ['--lab'], 'is for starters: an autograder contains the lab');
    return createAutograder(options, path);
  }
  rejectFlags(command, ['--waive', '--rubric', '--skeleton', '--languages'], 'is for "new gradescope"');
  if (kind !== 'adapter') return createProject(kind, path, options);
  rejectFlags(command, ['--lab', '--step', '--part'], 'does not apply to an adapter');
  return createAdapter(path);
}

async function createAdapter(path = '.'): Promise<string> {
  const file = isYamlAdapter(path) ? path : join(path, 'store.yaml');
  const schema = pathToFileURL(join(labRoot, 'docs/adapter.schema.json')).href;
  const template = await readFile(new URL('new-adapter.yaml', import.meta.url), 'utf8');
  await createFile(file, `# yaml-language-server: $schema=${schema}\n${template}`);
  return `Created ${file}. Enter your store's command and requests, and then run:\n\n  ${labCommand} verify --adapter ${shellWord(file)}`;
}

async function createAutograder(options: AutograderOptions, path = '.'): Promise<string> {
  const file = path.endsWith('.zip') ? path : join(path, 'autograder.zip');
  await createFile(file, await packAutograder(options));
  return `Created ${file}. Upload it under "Configure Autograder" in Gradescope, and test it with your own solution (docs/teach/platforms.md).`;
}

async function createProject(
  language: string,
  folder: string | undefined,
  options: StarterOptions,
): Promise<string> {
  requireLanguage(language);
  if (folder === undefined) throw usage(`Name the folder to create: ${labCommand} new ${language} my-raft`);
  await writeStarter(language, folder, options);
  return [
    `Created ${folder}: a node with everything but Raft. Next:`,
    '',
    `  cd ${shellWord(folder)}`,
    `  ${labFrom(folder)} verify`,
    '',
    `That shows the first step of the tutorial. Add --watch to run it on every save. ${join(folder, 'README.md')} describes the files.`,
    ...(options.lab === undefined
      ? [`To test on GitHub too, enter the lab's repository in ${workflowFile}.`]
      : []),
  ].join('\n');
}

async function createFile(file: string, content: string | Buffer): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content, { flag: 'wx' });
  } catch (error) {
    const cause = existsSync(file) ? 'it already exists' : messageOf(error);
    throw usage(`cannot create ${file}: ${cause}. Choose another name; nothing was changed.`);
  }
}

/** Returns the command that runs the lab from within `folder`. */
function labFrom(folder: string): string {
  const isPath = labCommand.includes('/') && !isAbsolute(labCommand);
  return isPath ? shellWord(relative(resolve(folder), resolve(labCommand))) : labCommand;
}
