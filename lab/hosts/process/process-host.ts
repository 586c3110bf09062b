import { writeFileSync } from 'node:fs';
import { chown, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stacksMark } from '../../formats/history/stacks.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { whyNoLinux } from '../../support/linux-facilities.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import { IncompleteRecord } from '../../disks/recording.ts';
import { stopLimitMs, type HostedIncarnation, type NodeEnd, type NodeHost } from '../supervisor/node-host.ts';
import type { Watchdog } from '../../os/watchdog/watchdog.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { listenersOn } from './listeners.ts';
import type { Namespace } from './namespaces/namespace.ts';
import { withGrants, type Sandbox } from '../../os/sandbox/sandbox.ts';
import type { Spawn } from '../../os/spawner/spawn.ts';
import { catchesSignal, isStillAlive, signalTo } from '../../os/proc.ts';
import { ProcessTree, type NodeProcesses } from '../../os/process-tree.ts';
import { processExec } from './process-exec.ts';
import { portOf, requireControl } from './require-control.ts';
import { spawnCommand, type Command, type SpawnedCommand } from './spawn-command.ts';
import { cannotRun, lacksInterpreter, requireDirectory } from './cannot-run.ts';
import { storedFiles } from './stored-files.ts';
import type { HostedNode } from '../supervisor/member.ts';

/** How long to wait for stack traces after SIGQUIT. Go exits after printing them; Java keeps running. */
const stacksTimeoutMs = 2_000;
const pollIntervalMs = 10;

export interface ProcessHostOptions extends HostedNode {
  readonly command: readonly [string, ...string[]];
  readonly directory: string;
  /** Set if the node is a submission. */
  readonly sandbox: Sandbox | undefined;
  readonly dataDirectory: string;
  /** Where the node listens for clients, such as `127.0.0.1:7001`. */
  readonly clientAddress: string;
  /** The path of the file that the node sees as `/etc/hosts`, if it finds its peers by host name. */
  readonly hostsFile: string;
  /** The node's own network, on transparent links. */
  readonly namespace?: Namespace | undefined;
  readonly outputPipe: string | undefined;
  readonly spawn: Spawn;
  readonly watchdog: Watchdog;
}

/** Runs a node as a process tree: its command and all descendants. */
export function processHost(options: ProcessHostOptions): NodeHost {
  const { dataDirectory, disk, stepper } = options;
  const node = { hasServed: false };
  let isEmpty = true;
  let started: Command | undefined;
  let session: number | undefined;
  return {
    async start() {
      const recorded = disk instanceof RecordedDisk ? disk : undefined;
      if (isEmpty && (await recorded?.isEmpty()) !== false) await writeInitialData(options);
      isEmpty = false;
      const command = commandOf(options);
      started = command;
      await requireDirectory(command);
      const recorder = recorded && { ...recorded.options, channel: await recorded.beginIncarnation() };
      stepper?.beginIncarnation();
      const spawned = await spawnCommand({ ...command, recorder, stepper: stepper?.options });
      session = spawned.root.pid;
      return new ProcessIncarnation(options, command, spawned, node);
    },
    owns: (stat) => stat.pid === session || stat.session === session,
    async exec(argv, timeoutMs) {
      if (started === undefined) throw new Error(`${options.id} has not started`);
      return processExec({ ...started, argv, directory: options.directory }, options.watchdog, timeoutMs);
    },
    async wipe() {
      isEmpty = true;
      if (disk !== undefined) return disk.renew();
      // Keep the directory itself, because `docs/reference/contract.md` guarantees the node that `RAFT_DATA` exists.
      for (const name of await readdir(dataDirectory))
        await rm(join(dataDirectory, name), { recursive: true, force: true });
    },
    files: () => storedFiles(dataDirectory),
    diskBytes: async () => (await diskUseOf(dataDirectory)).bytes,
  };
}

async function writeInitialData({
  initialData,
  dataDirectory,
  sandbox,
  disk,
}: ProcessHostOptions): Promise<void> {
  const user = sandbox?.user;
  const entries = await initialData();
  for (const { path, content } of entries) {
    const target = join(dataDirectory, path);
    await (content === undefined ? mkdir(target) : writeFile(target, content, { flag: 'wx' }));
    if (user !== undefined) await chown(target, user.uid, user.gid);
  }
  if (entries.length > 0) await disk?.flush();
}

class ProcessIncarnation implements HostedIncarnation {
  readonly ended: Promise<NodeEnd>;
  readonly #options: ProcessHostOptions;
  readonly #tree: NodeProcesses;
  /**
   * State that survives restarts of the node. `hasServed` is true once the node has been ready at least once.
   */
  readonly #node: { hasServed: boolean };
  #isReady = false;
  /** Set after SIGTERM or SIGQUIT. Resolves when the processes have exited or it is time to send SIGKILL. */
  #gracePeriod: Promise<void> | undefined;
  #killed: Promise<void> | undefined;

  constructor(
    options: ProcessHostOptions,
    command: Command,
    spawned: SpawnedCommand,
    node: { hasServed: boolean },
  ) {
    this.#options = options;
    this.#tree = spawned.tree;
    this.#node = node;
    const release = options.watchdog.guard({ kind: 'process-tree', ...spawned.root });
    this.ended = this.#end(command, spawned, release);
  }

  async onReady(): Promise<void> {
    this.#isReady = true;
    if (this.#node.hasServed) return;
    this.#node.hasServed = true;
    await requireControl(this.#options, this.#tree);
  }

  kill(): Promise<void> {
    return (this.#killed ??= this.#tree.kill());
  }

  async stop(): Promise<void> {
    this.#tree.signal('SIGTERM');
    // A paused node handles SIGTERM only after it is resumed.
    this.#tree.signal('SIGCONT');
    await (this.#gracePeriod = waitWhile(this.#tree.watch(), stopLimitMs));
    await this.kill();
  }

  async quit(): Promise<void> {
    // Send SIGQUIT only to processes that have a handler for it. A process without a handler, such as a
    // wrapper shell, would die at once. Only /proc shows which have one.
    if (!(this.#tree instanceof ProcessTree)) {
      this.#options.log.write(
        Buffer.from(`[raft-lab] dumping stack traces needs Linux, and ${whyNoLinux()}\n`),
      );
      return this.kill();
    }
    const processes = this.#tree.search().find();
    const catchers = processes.filter(({ pid }) => catchesSignal(pid, 'SIGQUIT'));
    if (catchers.length > 0) this.#options.log.note(stacksMark);
    for (const { pid } of catchers) signalTo(pid, 'SIGQUIT');
    await (this.#gracePeriod = waitWhile(() => catchers.some(isStillAlive), stacksTimeoutMs));
    await this.kill();
  }

  pause(): Promise<void> {
    return this.#tree.pause();
  }

  resume(): Promise<void> {
    this.#tree.signal('SIGCONT');
    return Promise.resolve();
  }

  async #end(command: Command, { exited, finish }: SpawnedCommand, release: () => void): Promise<NodeEnd> {
    let end: NodeEnd = { code: null, signal: null };
    try {
      end = await exited;
      if (end.code === 0 && !this.#isEnding()) await this.#followBackground();
      const isOwnEnd = !this.#isEnding();
      await this.#gracePeriod;
      // Kill leftover descendants, which would keep the node's ports and pipes open.
      await this.kill();
      release();
      const { output, wasExecuted } = await finish();
      const { disk, id } = this.#options;
      if (isOwnEnd && disk instanceof RecordedDisk && (await disk.hasRecorderDied()))
        throw new IncompleteRecord(`the recorder was killed, and ${id} with it`);
      const hasRun = wasExecuted && (this.#node.hasServed || !lacksInterpreter(end.code, output));
      // A submission's command is no argument of the user. Its failure is the node's, unless the grader's control fails too.
      return hasRun || command.sandbox !== undefined ? end : { ...end, failure: cannotRun(command, output) };
    } catch (cause) {
      const failure =
        cause instanceof LabError ? cause : new LabError('environment', messageOf(cause), { cause });
      return { ...end, failure };
    }
  }

  /**
   * Handles a command that starts the node in the background and then exits, as `setsid` does. Resolves when
   * the background node has exited.
   */
  async #followBackground(): Promise<void> {
    const isRunning = this.#tree.watch();
    await waitWhile(() => !this.#isReady && isRunning());
    if (this.#tree instanceof ProcessTree) {
      const processes = this.#tree.search().find();
      const { clientAddress, namespace } = this.#options;
      const listeners = await listenersOn(portOf(clientAddress), processes, namespace?.pid);
      if (listeners === 'nobody' || listeners === 'outsider') return;
      await waitWhile(() => (listeners === 'unknown' ? processes : listeners).some(isStillAlive));
    } else if (isRunning()) await waitWhile(isRunning);
    else return;
    if (this.#isEnding()) return;
    this.#options.log.write(
      Buffer.from('[raft-lab] the node ran in the background, so its own exit code is unknown\n'),
    );
  }

  #isEnding(): boolean {
    return this.#killed !== undefined || this.#gracePeriod !== undefined;
  }
}

/** Builds the node's command. With an adapter, it gets a hosts file in which each node's name leads to that node. */
function commandOf(options: ProcessHostOptions): Command {
  const { id, command, launch, hosts, hostsFile, namespace, outputPipe, sandbox, log } = options;
  const { arguments: more, environment, startsInData } = launch();
  if (hosts !== undefined) {
    // Many programs find their own address by resolving the machine's name.
    const alias = (node: string): string => (node === id && namespace !== undefined ? ` ${hostname()}` : '');
    const lines = [
      '127.0.0.1 localhost',
      ...hosts.map(([node, host]) => `${host} ${node}${alias(node)}`),
      '',
    ];
    writeFileSync(hostsFile, lines.join('\n'));
  }
  return {
    argv: [...command, ...more],
    directory: startsInData ? options.dataDirectory : options.directory,
    entry: namespace?.entry(sandbox?.user),
    environment,
    sandbox:
      sandbox &&
      withGrants(sandbox, {
        writable: [options.dataDirectory],
        hasPrivateCopy: true,
        keepsNetwork: namespace !== undefined,
      }),
    hostsFile: hosts && hostsFile,
    outputPipe,
    spawn: options.spawn,
    onOutput: (chunk) => log.write(chunk),
  };
}

async function waitWhile(condition: () => boolean, limitMs = Infinity): Promise<void> {
  const deadline = performance.now() + limitMs;
  while (condition() && performance.now() < deadline) await sleep(pollIntervalMs);
}
