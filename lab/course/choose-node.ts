/**
 * Chooses the cluster for the node under test. With `--course`, builds the student's folder into a program
 * first.
 */
import { chmod, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chooseCluster, type ChosenCluster, type NodeChoice } from '../cluster/choose-cluster.ts';
import { Watchdog } from '../cluster/watchdog/watchdog.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { buildCourse } from './build-course.ts';
import { describeMapping, readHints, readMapping } from './mapping.ts';

export interface ChosenNode extends ChosenCluster {
  /** Why the lab cannot interpret the messages of a student's raft.go, and what to do. Unset if it can. */
  readonly unmapped?: string | undefined;
  /**
   * True for a student's raft.go. Such code saves its state through the lab's `Persister`, which flushes
   * every write.
   */
  readonly labSyncsWrites?: boolean;
}

/**
 * The container image that the error message suggests. The built program is static, so any image would work.
 */
const suggestedImage = 'debian:trixie-slim';
const progressIntervalMs = 10_000;

/**
 * @param logLine receives progress messages for the user
 * @param signal aborts the build
 */
export async function chooseNode(
  choice: NodeChoice,
  logLine: (line: string) => void,
  signal?: AbortSignal,
): Promise<ChosenNode> {
  const { course, hint, ...others } = choice;
  if (course === undefined) {
    if (hint !== undefined)
      throw usage('--hint requires --course: it maps the message fields of the Raft in that folder.');
    return chooseCluster(choice, logLine);
  }
  rejectOtherNodeFlags(choice);
  requireImageIfNeeded(choice);
  const hints = hint === undefined ? {} : await readHints(hint);
  const directory = await createBuildFolder();
  const program = join(directory, 'node');
  using _ = reportProgress(logLine, `Building ${course}`);
  await buildCourse(course, program, {
    hints,
    runsIn: choice.image === undefined ? 'process' : 'docker',
    signal,
  });
  const mapping = await readMapping(program);
  if (mapping.fatal.length === 0 && mapping.partial.length > 0) logLine(describeMapping(mapping, hints));
  const cmd = [choice.image === undefined ? program : './node'] as const;
  return {
    ...(await chooseCluster({ ...others, cmd, directory }, logLine)),
    name: 'course',
    unmapped: mapping.fatal.length > 0 ? describeMapping(mapping, hints) : undefined,
    labSyncsWrites: true,
  };
}

/**
 * Throws a usage error that explains `--hint` if the conformance tests cannot interpret the node's messages.
 */
export function requireReadable({ unmapped }: Pick<ChosenNode, 'unmapped'>): void {
  if (unmapped !== undefined) throw usage(`${unmapped}\n`);
}

/** Throws a usage error if `--course` is combined with another flag that selects a node. */
export function rejectOtherNodeFlags({ cmd, mutant, variant, adapter }: NodeChoice): void {
  const [other] =
    Object.entries({ cmd, mutant, variant, adapter }).find(([, value]) => value !== undefined) ?? [];
  if (other !== undefined)
    throw usage(`--course and --${other} both select the node under test. Pass only one of them.`);
}

function requireImageIfNeeded({ cluster, image }: NodeChoice): void {
  if (image !== undefined || (process.platform === 'linux' && cluster !== 'docker')) return;
  throw new LabError(
    cluster === 'docker' ? 'usage' : 'environment',
    `Your Raft is built for Linux and has to run in containers here. Pass any image, such as ${suggestedImage}.`,
    { fixedBy: { '--image': suggestedImage } },
  );
}

/**
 * Creates a temporary folder, which a watchdog removes even if the lab is killed. The folder is
 * world-readable, because nodes may run as other users.
 */
async function createBuildFolder(): Promise<string> {
  const watchdog = await Watchdog.start();
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-course-'));
  watchdog.guard({ kind: 'directory', path: directory });
  await chmod(directory, 0o755);
  return directory;
}

/**
 * Reports progress until disposed. The first build is slow, because it also compiles Go's standard library.
 */
export function reportProgress(logLine: (line: string, kind: 'progress') => void, what: string): Disposable {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1_000);
  logLine(`${what} …`, 'progress');
  const timer = setInterval(
    () => logLine(`${what} … ${seconds()} s; later builds are faster`, 'progress'),
    progressIntervalMs,
  );
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
