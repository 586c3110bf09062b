/**
 * One incarnation of a node: an instance of the WebAssembly module. Its imports are all defined here and in
 * `wasi-files.ts`, and none of them reaches the machine's files, network, environment or clock.
 */
import { seededRandom } from '@raft-lab/workloads';
import { Frame } from './frames.ts';
import { ModuleMemory } from './module-memory.ts';
import { ProgramExit } from '../../../sim/cluster/program-exit.ts';
import { fuelPerCall } from './limit-module.ts';
import { memoryMebibytesMax, workOf, type Usage } from '../../../sim/cluster/limits.ts';
import { dataFolder } from '../machine/memory-disk.ts';
import { errno, homeFolder, NodeFiles, workingFolder, type FileHost } from './node-files.ts';
import { fileFunctions } from './wasi-files.ts';
import { wasm, type WasmModule } from './web-assembly.ts';

/** The compiled result of `limitModule`. */
export interface CompiledModule {
  readonly module: WasmModule;
  readonly dataPages: number;
}

/** Any method may throw to stop the instance for good. */
interface InstanceHost extends FileHost {
  readonly env: Readonly<Record<string, string | number>>;
  readonly seed: number;
  readonly usage: Usage;
  readonly isRecorded?: boolean;
  /** Whether each reading of the time of day differs, as on a real machine. Some services make IDs from it. */
  readonly hasDistinctTimes?: boolean;
  /** Receives a frame. `data` is valid only during the call. */
  receive(kind: number, id: number, data: Buffer): void;
  /** Returns the nanoseconds for which the goroutine at a site must wait. */
  stall(site: number): number;
  /** Called at regular intervals of the program's own work. */
  worked?(work: number): void;
}

interface Exports {
  _initialize(): void;
  step(atNs: number, kind: number, id: number, length: number): void;
  collect(): void;
  reportLocks(): void;
  reportStacks(): void;
}

/** The user may override these variables, but not those of `goEnv`, on which the simulator depends. */
const accountEnv = { HOME: `/${homeFolder}`, USER: 'raft' };
const goEnv = {
  PWD: `/${workingFolder}`,
  RAFT_DATA: `/${dataFolder}`,
  // Garbage is collected between steps. Go itself collects only if one step nearly fills the memory.
  GOGC: 'off',
  GOMEMLIMIT: `${(memoryMebibytesMax * 3) / 4}MiB`,
  GODEBUG: 'randseednop=0,adaptivestackstart=0,gcshrinkstackoff=1',
};
/** Virtual time 0 is this time of day. */
const epochNs = BigInt(Date.UTC(2025, 0, 1)) * 1_000_000n;
/** The sizes and offsets of WASI's types `subscription` and `event`. */
const subscription = { bytes: 48, tag: 8, timeout: 24 };
const event = { bytes: 32, type: 10 };
const [clockTag, readTag] = [0, 1];
/**
 * Timers fire a little late, as real ones do, because some code sleeps until a deadline and then tests whether it
 * has passed. The lateness varies with the deadline, so that no periodic timer keeps waking another one on time.
 */
const latenessNsMax = 997;
/** An instance is not charged for this much work on a recording. */
const recordingWorkMax = 1e9;
/** The lab keeps these bytes, so they count more. */
const workPerRecordedByte = 20;
const noData = new Uint8Array();

export class GoInstance {
  readonly memory: ModuleMemory;
  /** When the next timer of the program is due. */
  wakeNs = Infinity;
  readonly #host: InstanceHost;
  readonly #exports: Exports;
  #nowNs = 0;
  #timeOfDayNs = 0;
  #frameData: Uint8Array = noData;
  #isIdle = false;
  #isInitialized = false;
  #recordingFlag: number | undefined;
  #recordingWork = 0;

  constructor({ module, dataPages }: CompiledModule, host: InstanceHost) {
    this.memory = new ModuleMemory(dataPages);
    this.#host = host;
    const { memory } = this;
    const random = seededRandom(host.seed);
    const fillRandomly = (bytes: Buffer): void => {
      host.usage.addWork(bytes.length);
      for (let i = 0; i < bytes.length; i += 1) bytes[i] = random.int(0, 255);
    };
    const wasi: Partial<Record<string, unknown>> = {
      ...this.#processFunctions(fillRandomly),
      ...fileFunctions(memory, new NodeFiles(host, fillRandomly), () => this.#isIdle),
    };
    const imports = {
      wasi_snapshot_preview1: new Proxy(
        {},
        { get: (_, name: string) => wasi[name] ?? (() => errno.unsupported) },
      ),
      lab: {
        memory: memory.memory,
        emit: (kind: number, id: number, at: number, length: number) => {
          const data = memory.slice(at, length);
          if (!this.#isFree(workOf.frame + workPerRecordedByte * data.length))
            host.usage.addWork(workOf.frame + data.length);
          if (kind === Frame.recordingFlag && host.isRecorded === true) this.#recordingFlag = id;
          else host.receive(kind, id, data);
        },
        take: (at: number) => memory.bytes.set(this.#frameData, at),
        stall: (site: number) => host.stall(site),
        isDiskStalled: () => Number(this.#nowNs < host.disk.stalledUntilNs),
        refuel: () => {
          if (this.#isFree(fuelPerCall)) return fuelPerCall;
          host.worked?.(fuelPerCall);
          host.usage.addWork(fuelPerCall);
          return fuelPerCall;
        },
      },
    };
    this.#exports = new wasm.Instance(module, imports).exports as Exports;
  }

  /** Passes a frame to the program, and runs it until all goroutines are blocked. */
  step(nowNs: number, kind: number = Frame.none, id = 0, data: Uint8Array = noData): void {
    this.#nowNs = nowNs;
    this.#frameData = data;
    this.#isIdle = false;
    this.#host.usage.beginStep();
    if (!this.#isInitialized) {
      this.#host.usage.addWork(workOf.start);
      this.#exports._initialize();
    }
    this.#isInitialized = true;
    this.#exports.step(nowNs, kind, id, data.length);
  }

  /** Calls a function of the bridge's `node/simulated.go` that runs none of the student's goroutines. */
  call(name: 'collect' | 'reportLocks' | 'reportStacks'): void {
    this.#host.usage.beginStep();
    this.#exports[name]();
  }

  #isFree(work: number): boolean {
    if (this.#recordingFlag === undefined || this.memory.bytes[this.#recordingFlag] !== 1) return false;
    this.#recordingWork += work;
    return this.#recordingWork <= recordingWorkMax;
  }

  #processFunctions(fillRandomly: (bytes: Buffer) => void) {
    const { memory } = this;
    const { env, seed, hasDistinctTimes } = this.#host;
    const variables = Object.entries({ ...accountEnv, ...env, ...goEnv, RAFT_LAB_SEED: seed });
    const [args_sizes_get, args_get] = listFunctions(memory, ['node']);
    const [environ_sizes_get, environ_get] = listFunctions(
      memory,
      variables.map((variable) => variable.join('=')),
    );
    return {
      args_sizes_get,
      args_get,
      environ_sizes_get,
      environ_get,
      sched_yield: () => 0,
      proc_exit: (code: number) => {
        throw new ProgramExit(code);
      },
      random_get: (at: number, length: number) => {
        fillRandomly(memory.slice(at, length));
        return 0;
      },
      clock_time_get: (clock: number, _precision: bigint, at: number) => {
        // Go takes a monotonic time of 0 for an error.
        const ns = this.#nowNs + 1;
        if (clock !== 0)
          return memory.result(at, ns % 2 ** 32) + memory.result(at + 4, Math.floor(ns / 2 ** 32));
        this.#timeOfDayNs = hasDistinctTimes === true ? Math.max(ns, this.#timeOfDayNs + 1) : ns;
        memory.bytes.writeBigUInt64LE(epochNs + BigInt(this.#timeOfDayNs), at);
        return 0;
      },
      poll_oneoff: (list: number, events: number, count: number, result: number) =>
        memory.result(result, this.#poll(list, count, events)),
    };
  }

  /**
   * Go's scheduler blocks in this call when no goroutine can run. It passes a timeout unless it has no timer,
   * and then the idle file. The call makes that file readable, which ends the step.
   * @returns the number of events
   */
  #poll(list: number, count: number, events: number): number {
    const { bytes } = this.memory;
    const hasTimeout = bytes[list + subscription.tag] === clockTag;
    const timeout = list + subscription.timeout;
    const waitNs = hasTimeout
      ? bytes.readUInt32LE(timeout) + bytes.readUInt32LE(timeout + 4) * 2 ** 32
      : Infinity;
    const last = list + subscription.bytes * (count - 1);
    if (waitNs === 0 || bytes[last + subscription.tag] !== readTag) return 0;
    const dueNs = this.#nowNs + waitNs;
    this.wakeNs = hasTimeout ? dueNs + 1 + (dueNs % latenessNsMax) : Infinity;
    this.#isIdle = true;
    bytes.fill(0, events, events + event.bytes).copyWithin(events, last, last + subscription.tag);
    bytes[events + event.type] = readTag;
    return 1;
  }
}

/** Returns WASI's pair of functions for a list of strings: one gives the sizes, and one the strings. */
function listFunctions(memory: ModuleMemory, texts: readonly string[]) {
  const items = texts.map((text) => Buffer.from(`${text}\0`));
  return [
    (count: number, size: number) =>
      memory.result(count, items.length) + memory.result(size, Buffer.concat(items).length),
    (pointers: number, start: number) => {
      let at = start;
      for (const [index, item] of items.entries()) {
        memory.result(pointers + 4 * index, at);
        at += item.copy(memory.bytes, at);
      }
      return 0;
    },
  ] as const;
}
