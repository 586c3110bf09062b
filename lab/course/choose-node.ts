/**
 * Chooses the cluster for the node under test. With `--course`, builds the student's folder into a program
 * first.
 */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, dirname } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import * as z from 'zod';
import { chooseCluster, type ChosenCluster, type NodeChoice } from '../cluster/choose-cluster.ts';
import { Watchdog } from '../cluster/watchdog/watchdog.ts';
import { LabError, usage, messageOf } from '../support/lab-error.ts';
import { buildCourse } from './build-course.ts';
import type { Hints } from './overlay.ts';

export interface ChosenNode extends ChosenCluster {
  /** The reasons why the lab cannot interpret the messages of a student's raft.go; empty if it can. */
  readonly unread: readonly string[];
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
    return { ...(await chooseCluster(choice, logLine)), unread: [] };
  }
  rejectOtherNodeFlags(choice);
  requireImageIfNeeded(choice);
  const hints = hint === undefined ? {} : await readHints(hint);
  const directory = await createBuildFolder();
  const program = join(directory, 'node');
  using _ = reportProgress(logLine, `Building ${course}`);
  await buildCourse(course, program, { hints, signal });
  const unread = await whyNotReadable(program);
  const cmd = [choice.image === undefined ? program : './node'] as const;
  return {
    ...(await chooseCluster({ ...others, cmd, directory }, logLine)),
    name: 'course',
    unread,
    labSyncsWrites: true,
  };
}

/**
 * Throws a usage error that explains `--hint` if the conformance tests cannot interpret the node's messages.
 */
export function requireReadable({ unread }: Pick<ChosenNode, 'unread'>): void {
  if (unread.length === 0) return;
  const field = unread.map((line) => /\b\w+\.\w+/.exec(line)?.[0]).find((name) => name !== undefined);
  throw usage(
    `The conformance tests cannot run, because the messages of this Raft could not be mapped to Figure 2 of the paper:\n${unread.map((line) => `  - ${line}\n`).join('')}\nMap each such field in a YAML file, and pass the file with --hint. For example:\n  ${field ?? 'AppendEntriesArgs.Foo'}: prevLogTerm   # or "ignored", if your handlers work without the field\n`,
  );
}

function rejectOtherNodeFlags({ cmd, mutant, variant, adapter }: NodeChoice): void {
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
function reportProgress(logLine: (line: string) => void, what: string): Disposable {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1_000);
  logLine(`${what} …`);
  const timer = setInterval(
    () => logLine(`${what} … ${seconds()} s; later builds are faster`),
    progressIntervalMs,
  );
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

const hintsSchema = z.record(z.string().regex(/^\w+\.\w+$/), z.string().regex(/^\w+$/));

/**
 * Reads the `--hint` file, which maps a student's message fields to those of Figure 2 of the Raft paper.
 * Example: `AppendEntriesArgs.Foo: prevLogTerm`.
 */
async function readHints(file: string): Promise<Hints> {
  try {
    return hintsSchema.parse(parse(await readFile(file, 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? '' : ` (${messageOf(error)})`;
    throw usage(
      `--hint ${file} is invalid${why}. Write one line per field, such as "AppendEntriesArgs.Foo: prevLogTerm".`,
    );
  }
}

const run = promisify(execFile);
const timeoutMs = 20_000;

/**
 * Asks the program built from a student's raft.go whether the lab can interpret the student's RPC types.
 * Returns the problems, or an empty list if there are none.
 *
 * On systems other than Linux the program cannot run outside a container, so the list is always empty. Any
 * problems then appear in the node's log.
 */
export async function whyNotReadable(program: string): Promise<readonly string[]> {
  if (process.platform !== 'linux') return [];
  const data = await mkdtemp(join(dirname(program), 'data-'));
  try {
    const env = { ...process.env, RAFT_DATA: data };
    await run(program, ['learn'], { env, timeout: timeoutMs, killSignal: 'SIGKILL' });
    const learned = JSON.parse(await readFile(join(data, 'learned.json'), 'utf8')) as {
      readonly Unread: readonly string[];
    };
    return learned.Unread;
  } catch {
    // The student's `Make` panicked or hung. Ignore that here, because the test run reports it in more
    // detail.
    return [];
  } finally {
    await rm(data, { recursive: true, force: true });
  }
}
