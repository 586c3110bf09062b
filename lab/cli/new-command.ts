/** `raft-lab new`: copies a starter node into a new folder. */
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { argvOf } from '../cluster/choose-cluster.ts';
import { imageFor } from '../cluster/docker/images/image-for.ts';
import { labCommand, nodeFlags } from '../support/lab-command.ts';
import { messageOf, usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { listed } from '../check/format.ts';

/**
 * The folder of the starter projects: `examples/starters` in a checkout, and a bundled copy in the published
 * package.
 */
const starters = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../examples/starters' : '../starters', import.meta.url),
);
const stages = 'STAGES.md';

interface Manifest {
  readonly build?: string;
  readonly buildImage?: string;
  readonly command: string;
}

export function defineNew(command: Command): void {
  command
    .argument('<language>', 'go, java, python, rust or typescript')
    .argument('<folder>', 'the folder to create the node in')
    .action(async (language: string, folder: string) => {
      process.stdout.write(`${await createProject(language, folder)}\n`);
    });
}

async function createProject(language: string, folder: string): Promise<string> {
  const languages = (await readdir(starters, { withFileTypes: true }))
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
  if (!languages.includes(language))
    throw usage(
      `There is no starter for ${language}. Available: ${listed(languages)}. For another language, start from docs/contract.md and the table in ${stages}, which every starter includes.`,
    );
  await createEmptyFolder(folder);
  const starter = join(starters, language);
  await cp(starter, folder, { recursive: true });
  const manifest = JSON.parse(await readFile(join(folder, 'raft-lab.json'), 'utf8')) as Manifest;
  const pages = [
    [join(starter, 'README.md'), 'README.md'],
    [join(starters, stages), stages],
  ] as const;
  for (const [template, name] of pages)
    await writeFile(
      join(folder, name),
      adaptPage(folder, template, await readFile(template, 'utf8'), manifest),
    );
  const { build, node } = commandsOf(manifest);
  const next = [
    `cd ${shellWord(folder)}`,
    ...(build === undefined ? [] : [build]),
    `${labFrom(folder)} drill ${node}`,
  ];
  return [
    `Created ${folder}: a node that serves clients, but has no consensus yet. Next:`,
    '',
    ...next.map((line) => `  ${line}`),
    '',
    `The drill shows what to implement first. ${join(folder, stages)} lists the stages up to a complete Raft.`,
  ].join('\n');
}

/**
 * Returns the build command, and the `raft-lab` flags that select the node. Unless this machine runs Linux,
 * the build and the node both run in a container.
 */
function commandsOf({ build, buildImage, command }: Manifest) {
  if (process.platform === 'linux') return { build, node: nodeFlags({ cmd: command }).join(' ') };
  const inContainer = `docker run --rm -v "$PWD:/node" -w /node ${buildImage} sh -c`;
  return {
    build: build === undefined ? undefined : `${inContainer} ${shellWord(build)}`,
    node: nodeFlags({ cmd: command, image: imageFor(argvOf(command)[0]) }).join(' '),
  };
}

/**
 * Rewrites the links and commands in a starter project's Markdown page, so that they work from the new
 * `folder`. Links to STAGES.md point to the copy in that folder.
 */
function adaptPage(folder: string, template: string, page: string, manifest: Manifest): string {
  const { build = '', node } = commandsOf(manifest);
  return page
    .replace(/\]\((\.\.\/[^)]*)\)/g, (_, link: string) => {
      const target = resolve(dirname(template), link);
      return `](${target === join(starters, stages) ? stages : relative(resolve(folder), target)})`;
    })
    .replace(/(?:\.\.\/)+raft-lab\b/g, () => labFrom(folder))
    .replace(/--cmd (?:'[^']*'|\S+)/, () => node)
    .replace(manifest.build ?? '', () => build);
}

/** @throws LabError `usage` if the folder cannot be created or is not empty */
async function createEmptyFolder(folder: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true });
    if ((await readdir(folder)).length === 0) return;
  } catch (error) {
    throw usage(`cannot create ${folder}: ${messageOf(error)}`);
  }
  throw usage(`${folder} already exists and is not empty. Choose another folder; nothing was changed.`);
}

/** Returns the command that runs the lab from within `folder`. */
function labFrom(folder: string): string {
  const isPath = labCommand.includes('/') && !isAbsolute(labCommand);
  return isPath ? shellWord(relative(resolve(folder), resolve(labCommand))) : labCommand;
}
