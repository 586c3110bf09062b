/** Keeps a submission in its sandbox when the instructor replays one of its failures. */
import { basename, dirname, join, resolve } from 'node:path';
import { projectName, type NodeSpec, type Project } from '../../cluster/node-spec.ts';
import { isLeftOut } from '../../hosts/project/file-names.ts';
import { submissionLimits } from '../../hosts/project/submission-limits.ts';
import { settingsIn, strictSettings, type SandboxSettings } from '../../os/sandbox/sandbox.ts';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import { readFolder } from '../../support/read-folder.ts';
import { reportProgress, type LogLine } from '../../support/report-progress.ts';
import { contentDigest } from './submission/content-digest.ts';
import { sandboxedWorkFolder, workFolderWith } from './submission/work-folder.ts';
import { clusterOf, nodeUnderTest } from './work/node-under-test.ts';
import { prepare } from './work/prepare.ts';

/** The most that a rubric can allow. The instructor is watching, and can interrupt the build. */
const buildSeconds = 3_600;

interface Replay {
  /** The folder of the grades. */
  readonly out: string;
  readonly logLine: LogLine;
  readonly signal: AbortSignal;
}

/**
 * Builds a copy of the node as grading does, and returns that. The lab runs such a copy only in its sandbox.
 * @throws LabError `usage` if the node does not build
 */
export async function confinedNode(spec: NodeSpec, replay: Replay): Promise<NodeSpec> {
  const { program } = spec;
  if (program.kind === 'course')
    replay.logLine(
      'Note: a replay builds and starts course code outside the sandbox. Read the code first, or use another account.',
    );
  return program.kind === 'project' ? confinedProject(spec, program, replay) : spec;
}

async function confinedProject(spec: NodeSpec, project: Project, replay: Replay): Promise<NodeSpec> {
  const { out, logLine, signal } = replay;
  const preferred = spec.cluster === 'docker' ? 'docker' : 'process';
  const cluster = clusterOf(project.manifest, preferred) ?? preferred;
  const work = join(out, 'work');
  const settings = (await settingsIn(work)) ?? { ...strictSettings, privatePaths: [resolve('.'), out] };
  const copies = await (cluster === 'docker'
    ? workFolderWith(work, settings)
    : sandboxedCopies(settings, replay));
  const source = resolve(project.folder);
  if (dirname(source) === copies) return spec;

  using _ = reportProgress(logLine, `Building ${projectName(project)} as in grading`);
  const entries = await readFolder(source, submissionLimits, isLeftOut).catch((error: unknown) => {
    throw usage(`${project.folder} cannot be read as a submission: ${messageOf(error)}`);
  });
  const submission = {
    id: basename(source),
    digest: await contentDigest(source, entries),
    manifest: project.manifest,
  };
  const copy = join(copies, `replay-${submission.digest}`);
  const task = { kind: 'prepare', log: `${basename(copy)}.log`, submission, cluster, buildSeconds } as const;
  const outcome = await prepare(task, { source, copy, outputs: copies }, signal);
  if (signal.aborted) throw new LabError('interrupted', 'interrupted during the build');
  if (outcome.verdict === 'fail' || outcome.verdict === 'undecided')
    throw usage(
      outcome.findings
        .flatMap(({ summary, details }) => [
          summary,
          ...details.map((line) => `  ${line.replaceAll(/\p{Cc}/gu, ' ')}`),
        ])
        .join('\n'),
    );
  if (cluster === 'process') return { ...spec, program: { ...project, folder: copy } };
  return { ...spec, cluster, program: (await nodeUnderTest(task, copy)).program };
}

function sandboxedCopies(settings: SandboxSettings, { out, logLine }: Replay): Promise<string> {
  return sandboxedWorkFolder(out, settings, logLine).catch((cause: unknown) => {
    throw new LabError(
      'environment',
      `${messageOf(cause)}\nA replay has no such flags. To run it without the sandbox, copy its file out of ${out}.`,
      { cause },
    );
  });
}
