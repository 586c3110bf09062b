/** A copy of this checkout in which commands run without root, even if the tests run as root. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { isRoot } from '../../os/sandbox-user.ts';

const root = resolve(import.meta.dirname, '../../..');
/** The user and group id of the account `nobody`. */
const nobody = 65_534;

export class OrdinaryUser implements Disposable {
  readonly home = mkdtempSync(join(tmpdir(), 'raft-lab-user-'));
  readonly checkout = join(this.home, 'raft-lab');

  constructor() {
    mkdirSync(this.checkout);
    const copy = 'git ls-files -z -co --exclude-standard | tar -c --null -T - | tar -x -C "$0"';
    this.#prepare(copy);
    if (isRoot()) execFileSync('chown', ['-R', `${nobody}:${nobody}`, this.home]);
    // Hard links save copying half a gigabyte.
    this.#prepare('cp -al node_modules "$0" 2>/dev/null || cp -a node_modules "$0"');
    if (isRoot())
      this.#prepare(
        `find "$0/node_modules" '(' -type d -o -links 1 ')' -exec chown -h ${nobody}:${nobody} {} +`,
      );
  }

  #prepare(script: string): void {
    execFileSync('bash', ['-e', '-o', 'pipefail', '-c', script, this.checkout], { cwd: root });
  }

  /** @param gid the group to run in, if the tests run as root */
  async run(
    line: string,
    gid = nobody,
  ): Promise<{ exitCode: number | null; stdout: string; stderr: string }> {
    const { DOCKER_HOST, PATH } = process.env;
    const child = spawn('sh', ['-c', line], {
      cwd: this.checkout,
      env: isRoot()
        ? { HOME: this.home, PATH: '/usr/local/bin:/usr/bin:/bin', DOCKER_HOST }
        : { HOME: this.home, PATH, DOCKER_HOST },
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(isRoot() && { uid: nobody, gid }),
    });
    const [stdout, stderr] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    return { exitCode: child.exitCode, stdout, stderr };
  }

  [Symbol.dispose](): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
