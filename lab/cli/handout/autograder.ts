/** Packs an autograder for Gradescope and Classroom 50: its scripts, this copy of the lab, and the assignment's files. */
import { readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { documentMebibytesMax } from '../../formats/plan/located-document.ts';
import { chosenRubric, type RubricChoice } from '../../teach/grade/rubric/chosen-rubric.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import { checkSkeleton } from '../../teach/raftgo/go-test/check-skeleton.ts';
import { publishedSkeleton } from '../../teach/raftgo/go-test/skeleton.ts';
import { readSelectedPlan } from '../../teach/stages/judged-plan.ts';
import { flag } from '../../support/lab-command.ts';
import { usage } from '../../support/lab-error.ts';
import { labRoot } from '../../support/lab-root.ts';
import { ownFiles } from '../../support/own-files.ts';
import { readText } from '../../support/read-text.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { languages, requiredVersions, requireLanguage } from './starter.ts';
import { fillTemplate } from './template.ts';
import { zipArchive, type ZipEntry } from './zip.ts';
import { labRaftFiles } from '../../teach/raftgo/lab-raft.ts';
import { builtInRubrics } from '../../teach/grade/rubric/read-rubric.ts';

export interface AutograderOptions extends RubricChoice {
  /** The toolchains to install, separated by commas. */
  readonly languages?: string;
}

/** Files for the archive, and the flags that pass them to `grade`. */
interface Packed {
  readonly entries: readonly ZipEntry[];
  readonly flags: readonly string[];
}

const isCheckout = import.meta.url.endsWith('.ts');
/** What grading needs of the lab. Of the examples, that is only the starters, without their solutions. */
const labParts = isCheckout
  ? {
      folders: ['checker', 'examples/starters', 'lab', 'node', 'workloads'],
      files: [
        'package-lock.json',
        'tools/package.json',
        'tools/browser/package.json',
        'tools/runtime/package.json',
      ],
      ignored: /(?:^|\/)(?:\.|testdata\/|testing\/)|\.test\.ts$/,
    }
  : { folders: ['dist'], files: [], ignored: /(?:^|\/)site\/|\.(?:d\.ts|map|tsbuildinfo)$/ };

export async function packAutograder(options: AutograderOptions): Promise<Buffer> {
  const { rubric, skeleton, step, waive, part } = options;
  // Rejects now what `grade` would reject for every student.
  const { service } = (await chosenRubric(options)).rubric;
  if (skeleton !== undefined) await checkSkeleton(skeleton, service);
  const toolchains = toolchainsFor(options, (skeleton ?? service) !== undefined);
  const inputs = [
    ...(rubric === undefined
      ? []
      : [
          builtInRubrics.includes(rubric)
            ? { flags: flag('--rubric', rubric), entries: [] }
            : await packRubric(rubric),
        ]),
    ...(skeleton === undefined ? [] : [await packSkeleton(skeleton, service)]),
  ];
  const flags = [
    ...inputs.flatMap((input) => input.flags),
    ...flag('--step', step),
    ...flag('--waive', waive),
    ...flag('--part', part),
  ];
  const entries = [...(await scripts(toolchains, flags)), ...inputs.flatMap((input) => input.entries)];
  entries.push({
    path: 'autograder.py',
    content: await readFile(new URL('templates/autograder.py', import.meta.url)),
  });
  return zipArchive([...entries, ...(await packLab(service === undefined ? [] : labRaftFiles))]);
}

async function packLab(extra: readonly string[]): Promise<ZipEntry[]> {
  const inFolders = labParts.folders.flatMap((folder) =>
    ownFiles(join(labRoot, folder))
      .filter((path) => !labParts.ignored.test(path))
      .map((path) => join(folder, path)),
  );
  const entries: ZipEntry[] = [];
  for (const path of ['LICENSE', 'package.json', ...labParts.files, ...extra, ...inFolders]) {
    const source = join(labRoot, path);
    const isExecutable = ((await stat(source)).mode & 0o100) !== 0;
    entries.push({ path: join('raft-lab', path), content: await readFile(source), isExecutable });
  }
  return entries;
}

function toolchainsFor({ languages: list }: AutograderOptions, isForCourse: boolean): readonly string[] {
  const named = list?.split(',').map((name) => name.trim());
  for (const name of named ?? []) requireLanguage(name);
  return isForCourse ? [...new Set(['go', ...(named ?? [])])] : (named ?? languages);
}

async function scripts(toolchains: readonly string[], flags: readonly string[]): Promise<ZipEntry[]> {
  const pinned = await readFile(new URL('../pinned-node.json', import.meta.url), 'utf8');
  const nodes = JSON.parse(pinned) as Record<'linux-x64' | 'linux-arm64', { release: string }>;
  const main = join('raft-lab', relative(labRoot, siblingModule(import.meta.url, 'main')));
  const values = {
    languages: toolchains.join(' '),
    ...requiredVersions,
    nodeX64: nodes['linux-x64'].release,
    nodeArm64: nodes['linux-arm64'].release,
    program: isCheckout ? `--conditions=raft-lab:source ${main}` : main,
    flags: flags.join(' '),
  };
  return Promise.all(
    ['setup.sh', 'run_autograder', 'environment.sh'].map(async (path) => ({
      path,
      content: Buffer.from(await fillTemplate(path, values)),
      isExecutable: true,
    })),
  );
}

/** A rubric's plans can be anywhere on this machine, so they get new paths beside it. */
async function packRubric(file: string): Promise<Packed> {
  const text = await readText(file, 'the rubric', documentMebibytesMax);
  const rubric = parse(text, { merge: true }) as { parts: { items?: { plan?: string }[] }[] };
  const entries: ZipEntry[] = [];
  // A YAML alias makes an item appear twice.
  for (const item of new Set(rubric.parts.flatMap(({ items = [] }) => items))) {
    if (item.plan === undefined) continue;
    const plan = resolve(dirname(file), item.plan);
    if ((await readSelectedPlan(plan)).workload.file !== undefined)
      throw usage(
        `The plan ${plan} has its own workload, whose code cannot be packed. Use a built-in workload.`,
      );
    item.plan = `plans/${entries.length + 1}-${basename(plan)}`;
    entries.push({ path: item.plan, content: await readFile(plan) });
  }
  const path = 'rubric.yaml';
  return {
    entries: [{ path, content: Buffer.from(stringify(rubric)) }, ...entries],
    flags: flag('--rubric', path),
  };
}

async function packSkeleton(named: string, api: ServiceApi | undefined): Promise<Packed> {
  const { files, raft } = await publishedSkeleton(named, api);
  const root = 'skeleton/src';
  return {
    entries: Object.entries(files).map(([path, text]) => ({
      path: join(root, path),
      content: Buffer.from(text),
    })),
    flags: flag('--skeleton', join(root, raft)),
  };
}
