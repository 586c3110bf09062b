/** A network namespace. An ordinary account creates it inside a user namespace, in which that account is root. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { messageOf } from '../../../support/lab-error.ts';
import { isRoot, type SandboxUser } from '../../../os/sandbox-user.ts';

const commandTimeoutMs = 60_000;

/** Debian leaves the folder of `nft` out of an ordinary account's PATH. */
export function toolEnvironment(): NodeJS.ProcessEnv {
  return { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
}

export class Namespace implements AsyncDisposable {
  /** The holder keeps the namespace while its node is down. It exits when its input closes, so also with the lab. */
  readonly #holder: ChildProcess;
  readonly #closed: Promise<unknown>;
  readonly #user: SandboxUser | undefined;

  private constructor(holder: ChildProcess, user: SandboxUser | undefined) {
    this.#holder = holder;
    this.#closed = once(holder, 'close');
    this.#user = user;
  }

  /**
   * @param user the owner, if that is not the lab's own account
   * @param parent the namespace whose user namespace this one shares, so that a device can connect them
   */
  static async create(user: SandboxUser | undefined, parent?: Namespace): Promise<Namespace> {
    const asRoot = parent === undefined && !isPrivileged(user) ? ['--map-root-user'] : [];
    const [program = '', ...args] = [...(parent?.entry(user) ?? []), 'unshare', '--net', ...asRoot];
    const holder = spawn(program, [...args, 'sh', '-c', 'echo; exec cat'], {
      cwd: '/',
      env: toolEnvironment(),
      // Ctrl-C must leave the network to the lab, which still needs it to end the run.
      detached: true,
      ...user,
    });
    const namespace = new Namespace(holder, user);
    const errors = text(holder.stderr);
    const refused = namespace.#closed.then(async () => Promise.reject(new Error((await errors).trim())));
    await Promise.race([once(holder.stdout, 'data'), refused]);
    return namespace;
  }

  get pid(): number {
    return this.#holder.pid ?? 0;
  }

  /** Returns the prefix with which a command of `user`, or of the lab's own account, runs in this namespace. */
  entry(user?: SandboxUser): string[] {
    const asOwner = isPrivileged(user) ? [] : ['--user', '--preserve-credentials'];
    return ['nsenter', `--target=${this.pid}`, '--net', ...asOwner];
  }

  /** Runs a shell script in this namespace. Rejects with the script's error output. */
  async run(script: string, ...parameters: readonly string[]): Promise<void> {
    const [program = '', ...args] = [...this.entry(this.#user), 'sh', '-ec', script, 'sh', ...parameters];
    const options = { cwd: '/', env: toolEnvironment(), timeout: commandTimeoutMs, ...this.#user };
    await promisify(execFile)(program, args, options).catch((cause: unknown) => {
      const [firstLine] = (cause as { readonly stderr?: string }).stderr?.match(/.+/) ?? [];
      throw new Error(firstLine ?? messageOf(cause), { cause });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#holder.stdin?.destroy();
    await this.#closed;
  }
}

function isPrivileged(user: SandboxUser | undefined): boolean {
  return isRoot() && user === undefined;
}
