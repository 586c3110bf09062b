/** A network namespace. An ordinary account creates it inside a user namespace, in which that account is root. */
import { isRoot, type SandboxUser } from '../../../os/sandbox-user.ts';
import { runTool, toolEnvironment, type Child, type Spawn } from '../../../os/spawner/spawn.ts';

export interface NamespaceOwner {
  /** Undefined for the lab's own account. */
  readonly user: SandboxUser | undefined;
  readonly spawn: Spawn;
}

export class Namespace implements AsyncDisposable {
  /** The holder keeps the namespace while its node is down. It exits when its input closes, so also with the lab. */
  readonly #holder: Child;
  readonly #owner: NamespaceOwner;

  private constructor(holder: Child, owner: NamespaceOwner) {
    this.#holder = holder;
    this.#owner = owner;
  }

  /** @param parent the namespace whose user namespace this one shares, so that a device can connect them */
  static async create(owner: NamespaceOwner, parent?: Namespace): Promise<Namespace> {
    const { user, spawn } = owner;
    const asRoot = parent === undefined && !isPrivileged(user) ? ['--map-root-user'] : [];
    const argv = [
      ...(parent?.entry(user) ?? []),
      'unshare',
      '--net',
      ...asRoot,
      'sh',
      '-c',
      'echo; exec cat',
    ];
    const created = Promise.withResolvers<undefined>();
    let errors = '';
    const holder = await spawn(
      { argv, directory: '/', environment: toolEnvironment(), user, stdio: ['pipe', 'pipe', 'pipe'] },
      (descriptor, chunk) => {
        if (descriptor === 1) created.resolve(undefined);
        else errors += chunk.toString();
      },
    );
    void holder.closed.then(() => created.reject(new Error(errors.trim())));
    await created.promise;
    return new Namespace(holder, owner);
  }

  get pid(): number {
    return this.#holder.group.pid;
  }

  /** Returns the prefix with which a command of `user`, or of the lab's own account, runs in this namespace. */
  entry(user?: SandboxUser): string[] {
    const asOwner = isPrivileged(user) ? [] : ['--user', '--preserve-credentials'];
    return ['nsenter', `--target=${this.pid}`, '--net', ...asOwner];
  }

  /** Runs a tool in this namespace. Rejects with its error output. */
  run(...argv: readonly string[]): Promise<void> {
    const { user, spawn } = this.#owner;
    return runTool(spawn, [...this.entry(user), ...argv], { user });
  }

  runScript(script: string, ...parameters: readonly string[]): Promise<void> {
    return this.run('sh', '-ec', script, 'sh', ...parameters);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#holder.kill();
    await this.#holder.closed;
  }
}

function isPrivileged(user: SandboxUser | undefined): boolean {
  return isRoot() && user === undefined;
}
