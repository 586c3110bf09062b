/** Picks the cluster for any node under test, and first makes a program of a folder of the course. */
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
  /** The reasons why the lab cannot read the messages of course code; empty if it can. */
  readonly unread: readonly string[];
  /** True for course code, whose `Persister` is the lab's: it flushes every write before it returns. */
  readonly labSyncsWrites?: boolean;
}

/** A static program runs in any image. */
const usualImage = 'debian:trixie-slim';
const tellEveryMs = 10_000;

/**
 * @param say takes a line for the user while something is prepared
 * @param signal ends a build
 */
export async function chooseNode(
  choice: NodeChoice,
  say: (line: string) => void,
  signal?: AbortSignal,
): Promise<ChosenNode> {
  const { course, hint, ...others } = choice;
  if (course === undefined) {
    if (hint !== undefined) throw usage('--hint says what fields mean in the folder that --course names.');
    return { ...(await chooseCluster(choice, say)), unread: [] };
  }
  refuseOthers(choice);
  requirePlace(choice);
  const hints = hint === undefined ? {} : await readHints(hint);
  const directory = await ownFolder();
  const program = join(directory, 'node');
  using _ = telling(say, `Building ${course}`);
  await buildCourse(course, program, { hints, signal });
  const unread = await whyNotReadable(program);
  const cmd = [choice.image === undefined ? program : './node'] as const;
  return {
    ...(await chooseCluster({ ...others, cmd, directory }, say)),
    name: 'course',
    unread,
    labSyncsWrites: true,
  };
}

/** Throws if `rules` cannot speak with the node, and says how to help it. */
export function requireReadable({ unread }: Pick<ChosenNode, 'unread'>): void {
  if (unread.length === 0) return;
  const field = unread.map((line) => /\b\w+\.\w+/.exec(line)?.[0]).find((name) => name !== undefined);
  throw usage(
    `The lab cannot ask this Raft: its messages have to be read as those of the paper's Figure 2, and\n${unread.map((line) => `  - ${line}\n`).join('')}\nSay what such a field means in a file of your own, and name it with --hint. For example:\n  ${field ?? 'AppendEntriesArgs.Foo'}: prevLogTerm   # or: ignored, if your handlers do well without it\n`,
  );
}

function refuseOthers({ cmd, mutant, adapter }: NodeChoice): void {
  const [other] = Object.entries({ cmd, mutant, adapter }).find(([, value]) => value !== undefined) ?? [];
  if (other !== undefined)
    throw usage(`--course names the node under test, and so does --${other}; give one of them.`);
}

function requirePlace({ cluster, image }: NodeChoice): void {
  if (image !== undefined || (process.platform === 'linux' && cluster !== 'docker')) return;
  throw new LabError(
    cluster === 'docker' ? 'usage' : 'environment',
    `Your Raft is built for Linux, and here it runs in containers: name an image for it. Any will do, such as ${usualImage}.`,
    { fixedBy: { '--image': usualImage } },
  );
}

/** A folder that is gone when the lab has ended, in whichever way. Nodes may run as other users. */
async function ownFolder(): Promise<string> {
  const watchdog = await Watchdog.start();
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-course-'));
  watchdog.guard({ kind: 'directory', path: directory });
  await chmod(directory, 0o755);
  return directory;
}

/** The first build compiles Go's own packages too. */
function telling(say: (line: string) => void, what: string): Disposable {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1_000);
  say(`${what} …`);
  const timer = setInterval(() => say(`${what} … ${seconds()} s; later builds are faster`), tellEveryMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

const hintsSchema = z.record(z.string().regex(/^\w+\.\w+$/), z.string().regex(/^\w+$/));

/** The file of `--hint`: what fields of a student's messages mean, as in `AppendEntriesArgs.Foo: prevLogTerm`. */
async function readHints(file: string): Promise<Hints> {
  try {
    return hintsSchema.parse(parse(await readFile(file, 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? '' : ` (${messageOf(error)})`;
    throw usage(
      `--hint ${file} cannot be used${why}. It has a line for each field, such as "AppendEntriesArgs.Foo: prevLogTerm".`,
    );
  }
}

const run = promisify(execFile);
const timeoutMs = 20_000;

/**
 * Lets a program of the course say which of its messages the lab cannot read. Empty if it can read all of them, or if the program runs only in containers: there its log has the reasons.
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
    // A Make that fails or does not return is seen in the run, which says so better.
    return [];
  } finally {
    await rm(data, { recursive: true, force: true });
  }
}
