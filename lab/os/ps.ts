/** Finds processes with `ps` and `lsof`, on systems without /proc. Both are too slow for injecting a fault. */
import { execFile } from 'node:child_process';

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
