/** Finds and measures processes with `ps` and `lsof`, on systems without /proc. Both are too slow for injecting a fault. */
import { execFile } from 'node:child_process';

/** Only ends a hang. It must exceed listing all processes of a busy machine. */
const timeoutMs = 30_000;

export interface ListedProcess {
  readonly pid: number;
  readonly processGroup: number;
  /** The arguments and the environment, each between two spaces. macOS hides the environment of its own programs. */
  readonly words: string;
}

/** Returns all processes except zombies, or none if `ps` does not work. */
export async function listWithPs(): Promise<ListedProcess[]> {
  const withEnvironment = process.platform === 'darwin' ? '-E' : 'e';
  const columns = ['pid', 'pgid', 'stat', 'command'].flatMap((name) => ['-o', `${name}=`]);
  const stdout = await outputOf('ps', ['-A', '-ww', withEnvironment, ...columns]);
  return [...stdout.matchAll(/^ *(\d+) +(\d+) +[^Z\s]\S*( .*)$/gm)].map(([, pid, group, words]) => ({
    pid: Number(pid),
    processGroup: Number(group),
    words: `${words} `,
  }));
}

/** What the living processes of a group use together. */
export interface GroupUsage {
  /** Whether one of them is running, or waits for a CPU or a disk. */
  readonly isBusy: boolean;
  readonly cpuMs: number;
  readonly residentBytes: number;
}

/** Returns undefined if `ps` does not work. */
export async function usageOfGroup(group: number): Promise<GroupUsage | undefined> {
  const columns = ['pgid', 'stat', 'rss', 'time'].flatMap((name) => ['-o', `${name}=`]);
  return usageIn(await outputOf('ps', ['-A', ...columns]), group);
}

/** macOS prints a time as `61:02.50`, and an uninterruptible wait as U. Linux prints `01:01:02` and D. */
export function usageIn(listing: string, group: number): GroupUsage | undefined {
  const rows = [...listing.matchAll(/^ *(\d+) +(\S)\S* +(\d+) +([\d:.,]+) *$/gm)];
  if (rows.length === 0) return undefined;
  const usage = { isBusy: false, cpuMs: 0, residentBytes: 0 };
  for (const [, , state = '', kibibytes, time = ''] of rows.filter(([, id]) => Number(id) === group)) {
    const parts = time.replace(',', '.').split(':');
    usage.isBusy ||= 'RUD'.includes(state);
    usage.cpuMs += 1_000 * parts.reduce((sum, part) => 60 * sum + Number(part), 0);
    usage.residentBytes += Number(kibibytes) * 2 ** 10;
  }
  return usage;
}

/** Returns the process groups that listen on a TCP port, or none if `lsof` cannot see them. */
export async function groupsListeningOn(port: number): Promise<number[]> {
  // The folder of lsof is missing from some users' PATH.
  const lsof = process.platform === 'darwin' ? '/usr/sbin/lsof' : 'lsof';
  const stdout = await outputOf(lsof, ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fg']);
  return [...stdout.matchAll(/^g(\d+)$/gm)].map(([, group]) => Number(group));
}

function outputOf(program: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, args, { timeout: timeoutMs, maxBuffer: Infinity }, (_, stdout) => resolve(stdout));
  });
}
