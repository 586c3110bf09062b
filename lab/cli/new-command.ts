/** `raft-lab new`: copies a starter node into a new folder, or writes a YAML adapter. */
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import { labCommand } from '../support/lab-command.ts';
import { messageOf, usage } from '../support/lab-error.ts';
import { labRoot } from '../support/lab-root.ts';
import { shellWord } from '../support/shell-word.ts';
import { listed } from '../check/format.ts';

/**
 * The folder of the starter projects: `examples/starters` in a checkout, and a bundled copy in the published
 * package.
 */
const starters = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../examples/starters' : '../starters', import.meta.url),
);

/**
 * What the tools of each language write into a project. The starters cannot bring their own `.gitignore`,
 * because npm leaves such files out of a package.
 */
const buildOutput: Readonly<Record<string, readonly string[]>> = {
  go: ['/raft-node'],
  java: ['/classes/'],
  python: ['__pycache__/'],
  rust: ['/target/'],
  typescript: ['node_modules/'],
};

export function defineNew(command: Command): void {
  command
    .argument('<language>', 'go, java, python, rust or typescript; or adapter, to test an existing store')
    .argument('[folder]', "the folder to create the node in, or the adapter's file (default: store.yaml)")
    .action(async (language: string, folder: string | undefined) => {
      const created = language === 'adapter' ? createAdapter(folder) : createProject(language, folder);
      process.stdout.write(`${await created}\n`);
    });
}

async function createAdapter(path = '.'): Promise<string> {
  const file = isYamlAdapter(path) ? path : join(path, 'store.yaml');
  const schema = pathToFileURL(join(labRoot, 'docs/adapter.schema.json')).href;
  const template = await readFile(new URL('new-adapter.yaml', import.meta.url), 'utf8');
  try {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, `# yaml-language-server: $schema=${schema}\n${template}`, { flag: 'wx' });
  } catch (error) {
    const cause = existsSync(file) ? 'it already exists' : messageOf(error);
    throw usage(`cannot create ${file}: ${cause}. Choose another name; nothing was changed.`);
  }
  return `Created ${file}. Enter your store's command and requests, and then run:\n\n  ${labCommand} verify --adapter ${shellWord(file)}`;
}

async function createProject(language: string, folder: string | undefined): Promise<string> {
  const languages = (await readdir(starters, { withFileTypes: true }))
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
  if (!languages.includes(language))
    throw usage(
      `There is no starter for ${language}. Available: ${listed(languages)}. For another language, start from docs/contract.md.`,
    );
  if (folder === undefined) throw usage(`Name the folder to create: ${labCommand} new ${language} my-raft`);
  await createEmptyFolder(folder);
  const starter = join(starters, language);
  await cp(starter, folder, { recursive: true });
  await writeFile(join(folder, '.gitignore'), ['/store/', ...(buildOutput[language] ?? []), ''].join('\n'));
  const readme = join(folder, 'README.md');
  await writeFile(readme, adaptPage(await readFile(readme, 'utf8'), starter, folder));
  return [
    `Created ${folder}: a node with everything but Raft. Next:`,
    '',
    `  cd ${shellWord(folder)}`,
    `  ${labFrom(folder)} verify`,
    '',
    `That shows the first step of the tutorial. Add --watch to run it on every save. ${readme} describes the files.`,
  ].join('\n');
}

/** Rewrites the links and commands of a page that was copied from `starter`, so that they work from `folder`. */
function adaptPage(page: string, starter: string, folder: string): string {
  return page
    .replace(/(?<=\]\()\.\.\/[^)]*/g, (link) => relative(resolve(folder), resolve(starter, link)))
    .replace(/(?:\.\.\/)+raft-lab(?= )/g, () => labFrom(folder));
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
export function labFrom(folder: string): string {
  const isPath = labCommand.includes('/') && !isAbsolute(labCommand);
  return isPath ? shellWord(relative(resolve(folder), resolve(labCommand))) : labCommand;
}
