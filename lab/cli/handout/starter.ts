/** Creates a starter project. No file depends on this machine, so the folder can be a template for a class. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listed } from '../../check/format.ts';
import { isStarterLanguage, toolchains, type StarterLanguage } from '../../hosts/project/toolchains.ts';
import { defaultRubric, readRubric } from '../../teach/grade/rubric/read-rubric.ts';
import { partsNamed } from '../../teach/grade/rubric/rubric.ts';
import { startersFolder } from '../../teach/sources/starters.ts';
import { flag } from '../../support/lab-command.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { copyOwnFiles } from '../../support/own-files.ts';
import { readSteps, stepsNamed } from '../../teach/tutorial/steps.ts';
import { fillTemplate } from './template.ts';

export interface StarterOptions {
  /** Where students get the lab: `OWNER/REPOSITORY@REF` on GitHub. */
  readonly lab?: string;
  readonly step?: string;
  readonly part?: string;
}

interface LabSource {
  readonly repository: string;
  readonly ref: string;
}

export const workflowFile = '.github/workflows/raft.yml';

/**
 * What the tools of each language write into a project. The starters cannot bring their own `.gitignore`,
 * because npm leaves such files out of a package.
 */
const buildOutput: Readonly<Record<StarterLanguage, string>> = {
  go: '/raft-node',
  java: '/classes/',
  python: '__pycache__/',
  rust: '/target/',
  typescript: 'node_modules/',
};

export const languages = Object.keys(toolchains);

/** The value of each language's placeholder in a template, such as `__java__`. */
export const requiredVersions = Object.fromEntries(
  Object.entries(toolchains).map(([language, { required }]) => [language, required]),
);

export function requireLanguage(language: string): asserts language is StarterLanguage {
  if (!isStarterLanguage(language))
    throw usage(
      `There is no starter for ${language}. Available: ${listed(languages)}. For another language, start from docs/reference/contract.md.`,
    );
}

export async function writeStarter(
  language: string,
  folder: string,
  { lab, step, part }: StarterOptions,
): Promise<void> {
  requireLanguage(language);
  const source = lab === undefined ? undefined : parseLabSource(lab);
  if (step !== undefined) stepsNamed(step, await readSteps());
  if (part !== undefined) partsNamed(part, await readRubric(defaultRubric));
  const workflow = await fillTemplate('workflow.yml', {
    repository: source?.repository ?? '',
    ref: source?.ref ?? '',
    ...requiredVersions,
    command: ['verify', ...flag('--step', step), ...flag('--part', part)].join(' '),
  });
  await createEmptyFolder(folder);
  copyOwnFiles(join(startersFolder, language), folder);
  await writeFile(join(folder, '.gitignore'), `/store/\n${buildOutput[language]}\n`);
  await mkdir(join(folder, workflowFile, '..'), { recursive: true });
  await writeFile(join(folder, workflowFile), workflow);
  const readme = join(folder, 'README.md');
  await writeFile(readme, portablePage(await readFile(readme, 'utf8'), source));
}

function parseLabSource(text: string): LabSource {
  const [, repository, ref] = /^(\w[\w-]*\/[\w.-]+)@(\w[\w./-]*)$/.exec(text) ?? [];
  if (repository !== undefined && ref !== undefined) return { repository, ref };
  throw usage(
    `--lab takes a repository on GitHub with a commit or tag, as OWNER/raft-lab@COMMIT, but is "${text}".`,
  );
}

/** Rewrites the links and commands that work only inside the lab's checkout. */
function portablePage(page: string, source: LabSource | undefined): string {
  return page
    .replaceAll(/\[([^\]]*)\]\((?:\.\.\/)+([^)]*)\)/g, (_, text: string, path: string) =>
      source === undefined
        ? `${text} (\`${path}\` in Raft Lab)`
        : `[${text}](https://github.com/${source.repository}/blob/${source.ref}/${path})`,
    )
    .replaceAll(/(?:\.\.\/)+(?=raft-lab )/g, '')
    .replace(/^(?=## )/m, () => setupSection(source));
}

function setupSection(source: LabSource | undefined): string {
  const download = source && [
    `git clone https://github.com/${source.repository} raft-lab`,
    'cd raft-lab',
    `git checkout ${source.ref}`,
  ];
  return [
    '## The command `raft-lab`',
    '',
    `Raft Lab needs git, make, and Node 26 or newer with npm. Run this ${download === undefined ? 'in your clone of Raft Lab' : 'outside this project'}:`,
    '',
    '```sh',
    ...(download ?? []),
    'export PATH="$PATH:$PWD"   # repeat this line there in each new terminal',
    '```',
    '',
    'Then return to this folder, and type `raft-lab` wherever the tutorial has a path to it. Do not install that name from a package registry: the lab is not published there.',
    '',
    `On GitHub, [a workflow](${workflowFile}) tests every push.`,
    '',
    '',
  ].join('\n');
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
