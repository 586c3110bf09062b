/** `raft-lab new`: a node to begin with, in a folder of one's own. */
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { argvOf } from '../cluster/choose-cluster.ts';
import { imageFor } from '../cluster/image-for.ts';
import { labCommand, nodeFlags } from '../support/lab-command.ts';
import { messageOf, usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { listed } from '../check/words.ts';

/** Beside the sources; the published package brings a copy along. */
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
    .argument('<folder>', 'where your node will be')
    .action(async (language: string, folder: string) => {
      process.stdout.write(`${await layOut(language, folder)}\n`);
    });
}

async function layOut(language: string, folder: string): Promise<string> {
  const languages = (await readdir(starters, { withFileTypes: true }))
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
  if (!languages.includes(language))
    throw usage(
      `There is no starter in ${language}, but in ${listed(languages)}. In another language, begin with docs/contract.md and the table of ${stages}, which comes with each of them.`,
    );
  await claim(folder);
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
      ownPage(folder, template, await readFile(template, 'utf8'), manifest),
    );
  const { build, node } = commandsOf(manifest);
  const next = [
    `cd ${shellWord(folder)}`,
    ...(build === undefined ? [] : [build]),
    `${labFrom(folder)} drill ${node}`,
  ];
  return [
    `${folder} is yours: a node that answers clients, and has no consensus yet. Next:`,
    '',
    ...next.map((line) => `  ${line}`),
    '',
    `The drill says where to begin. ${join(folder, stages)} has the way from there to Raft.`,
  ].join('\n');
}

/** How the node is built and named on this machine: only Linux runs both without a container. */
function commandsOf({ build, buildImage, command }: Manifest) {
  if (process.platform === 'linux') return { build, node: nodeFlags({ cmd: command }).join(' ') };
  const inContainer = `docker run --rm -v "$PWD:/node" -w /node ${buildImage} sh -c`;
  return {
    build: build === undefined ? undefined : `${inContainer} ${shellWord(build)}`,
    node: nodeFlags({ cmd: command, image: imageFor(argvOf(command)[0]) }).join(' '),
  };
}

/** A page of the starters as it is right within the folder: its links, and its commands. The stages came along. */
function ownPage(folder: string, template: string, page: string, manifest: Manifest): string {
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

/** @throws LabError `usage` if the folder holds something already */
async function claim(folder: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true });
    if ((await readdir(folder)).length === 0) return;
  } catch (error) {
    throw usage(`${folder} cannot be made: ${messageOf(error)}`);
  }
  throw usage(`${folder} is there already, and not empty. Name another folder; nothing was changed.`);
}

/** The lab as it is called from within the folder. */
function labFrom(folder: string): string {
  const isPath = labCommand.includes('/') && !isAbsolute(labCommand);
  return isPath ? shellWord(relative(resolve(folder), resolve(labCommand))) : labCommand;
}
