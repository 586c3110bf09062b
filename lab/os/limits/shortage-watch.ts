/** Notices when the machine denies a cluster memory, disk space, threads or open files. */
import { clearInterval, setInterval } from 'node:timers';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { mebibyte, thisMachine, type Limit, type Machine, type Resource } from './machine.ts';
import { descendants } from './process-use.ts';

interface MachineReading {
  readonly limits: readonly Limit[];
  readonly refusals: ReturnType<Machine['refusals']>;
}

/** @param ageMsMax how old the reading may be */
export type ReadMachine = (ageMsMax: number) => MachineReading;

interface Signs {
  /** With less than this free, any request may fail. */
  readonly exhausted: number;
  /**
   * With less than this free, an `error` is believed. A refused request takes nothing, and a process that has died of
   * it has released what it had, so a reading can show this much room just after a refusal.
   */
  readonly low: number;
  /** How the C library and the common runtimes report a refusal. */
  readonly error: RegExp;
  readonly remedy: string;
}

const signs: Readonly<Record<Resource, Signs>> = {
  memory: {
    exhausted: 16 * mebibyte,
    low: 512 * mebibyte,
    error: /ENOMEM|cannot allocate memory|out of memory|insufficient memory/i,
    remedy: 'Provide more memory, or give the nodes smaller heaps.',
  },
  disk: {
    exhausted: mebibyte,
    low: 1_024 * mebibyte,
    error: /ENOSPC|no space left on device/i,
    remedy: 'Free some space there, or move that folder to a larger disk.',
  },
  threads: {
    exhausted: 4,
    low: 256,
    error:
      /EAGAIN|resource temporarily unavailable|cannot fork|thread_create|(?:create|start) (?:new )?(?:OS |native )?thread/i,
    remedy: "Raise ulimit -u, or the container's or service's limit (--pids-limit, TasksMax).",
  },
  files: {
    exhausted: 4,
    low: 4_097,
    error: /EMFILE|too many open files|file descriptor limit.{0,40} too low/i,
    remedy: "Raise the hard limit (ulimit -Hn), or the container's (--ulimit nofile).",
  },
};
const resources = Object.keys(signs) as Resource[];

/**
 * How the lab, a shell or a launcher reports a process that was killed. The kernel counts its kills for memory for a
 * whole cgroup or machine, so only this ties one to the cluster.
 */
const killed = /\bSIGKILL\b|\bexit code 137\b|\bsignal: killed\b|(?:^|\d )Killed\b/m;

const intervalMs = 500;
/** A node may print an error in a loop. */
const errorReadingAgeMsMax = 20;

/** A failure that a shortage may have caused. Its message names the limit first. */
class ShortageError extends LabError {
  constructor(shortage: string, cause: unknown) {
    // The later sentences of a message suggest other remedies.
    const [first] = messageOf(cause).split(/(?<=\.) |\n/);
    super('environment', `${shortage} What failed: ${first}`, { cause });
  }
}

/**
 * The evidence is always the machine's: a counter of the kernel has risen, or a limit has next to nothing left. An
 * error message only says when to look, and at which limit. The first shortage stands for the rest of the cluster's
 * life, because a node may fail long after the refusal.
 */
export class ShortageWatch implements Disposable {
  readonly #read: ReadMachine;
  readonly #refusedBefore: MachineReading['refusals'];
  readonly #timer: NodeJS.Timeout;
  readonly #seen = Promise.withResolvers<string>();
  /** Resolves with the description of the first shortage. */
  readonly seen = this.#seen.promise;
  #shortage: string | undefined;

  constructor(read = readThisMachine) {
    this.#read = read;
    this.#refusedBefore = read(0).refusals;
    this.#timer = setInterval(() => this.#look(intervalMs / 2, []), intervalMs).unref();
  }

  /** @param injected a resource whose errors the lab itself causes */
  onOutput(chunk: Buffer, injected?: Resource): void {
    if (this.#shortage !== undefined) return;
    const text = chunk.toString('latin1');
    const named = namedIn(text).filter((resource) => resource !== injected);
    const wasKilled = killed.test(text);
    if (named.length > 0 || wasKilled) this.#look(errorReadingAgeMsMax, named, wasKilled);
  }

  /**
   * Describes the shortage so far, with its remedy, after a new reading.
   * @param error the message of a failed call of the lab
   */
  check(error = ''): string | undefined {
    this.#look(0, namedIn(error), killed.test(error));
    return this.#shortage;
  }

  /** Returns a `ShortageError` for `error` if there has been a shortage. */
  explain(error: unknown): ShortageError | undefined {
    if (error instanceof ShortageError) return error;
    if (error instanceof LabError && error.code === 'interrupted') return undefined;
    const shortage = this.check(messageOf(error));
    return shortage === undefined ? undefined : new ShortageError(shortage, error);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #look(ageMsMax: number, named: readonly Resource[], wasKilled = false): void {
    if (this.#shortage !== undefined) return;
    const { limits, refusals } = this.#read(ageMsMax);
    for (const resource of resources) {
      const { exhausted, low } = signs[resource];
      const [tightest] = limits.filter((each) => each.resource === resource).sort((a, b) => a.free - b.free);
      const hasRisen = (refusals[resource] ?? 0) > (this.#refusedBefore[resource] ?? Infinity);
      const wasRefused = hasRisen && (resource !== 'memory' || wasKilled);
      if (!wasRefused && (tightest?.free ?? Infinity) >= (named.includes(resource) ? low : exhausted))
        continue;
      this.#shortage = describe(resource, tightest);
      this.#seen.resolve(this.#shortage);
      return;
    }
  }
}

/** Explains an error outside any cluster's life, by what is free now. */
export function explainShortage(error: unknown): LabError | undefined {
  using watch = new ShortageWatch();
  return watch.explain(error);
}

/**
 * @param purpose what needs the threads, such as "starting the proxy"
 * @throws LabError `environment` if fewer than `count` are left
 */
export function requireThreads(count: number, purpose: string): void {
  const short = thisMachine()
    .limits()
    .find(({ resource, free }) => resource === 'threads' && free < count);
  if (short !== undefined)
    throw new ShortageError(
      describe('threads', short),
      `${purpose} takes ${count} threads, and ${short.free} were left.`,
    );
}

function describe(resource: Resource, limit: Limit | undefined): string {
  const name = limit?.name ?? `a cgroup's limit on ${resource}`;
  return `The machine ran out of resources: ${name} was not enough. ${signs[resource].remedy}`;
}

function namedIn(text: string): Resource[] {
  return resources.filter((resource) => signs[resource].error.test(text));
}

let latest: { readonly atMs: number; readonly reading: MachineReading } | undefined;

/** All clusters of a process share the readings. */
function readThisMachine(ageMsMax: number): MachineReading {
  if (latest !== undefined && performance.now() - latest.atMs < ageMsMax) return latest.reading;
  const machine = thisMachine();
  // Only a leak reaches a higher limit on open files.
  const files = machine.openFilesMax < signs.files.low ? machine.openFiles(descendantIds()) : [];
  const reading = { limits: [...machine.limits(), ...files], refusals: machine.refusals() };
  latest = { atMs: performance.now(), reading };
  return reading;
}

/** Without a free descriptor, the lab cannot list processes. Its own count then shows the shortage. */
function descendantIds(): number[] {
  try {
    return descendants().map(({ pid }) => pid);
  } catch {
    return [];
  }
}
