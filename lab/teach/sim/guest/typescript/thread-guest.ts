/**
 * Runs a TypeScript starter in this thread for as long as nothing goes wrong. If the node throws, takes long or fills
 * the heap, its own process repeats its events and takes over. So only a process ever reports a crash or an endless
 * loop, and the limits here cannot change a result.
 */
import { Console } from 'node:console';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { Writable } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import type { CpuMeter, Guest } from '../guest.ts';
import { responseMark } from '../protocol.ts';
import { compileScript, scriptNode, type NodeClass, type RaftModule } from './script-node.ts';

/** Too short for a loop that allocates to fill the heap. */
const defaultEventMsMax = 150;
const callsPerClockReading = 32;
const eventsPerHeapReading = 64;
/** The node shares the lab's heap, and the lab needs room to hand it to a process. */
const heapShareMax = 0.5;

export interface ThreadGuestOptions {
  readonly script: string;
  readonly directory: string;
  readonly openProcess: () => Guest;
  readonly eventMsMax?: number;
}

let nodeClass: NodeClass | undefined;
let latest: { readonly script: string; readonly module: RaftModule } | undefined;

/**
 * Loads the plumbing of a starter that has not changed it, so the first one serves all. The lab's own copy may be in
 * `node_modules`, where Node runs no TypeScript.
 */
export function loadNodeClass(directory: string): NodeClass {
  const file = resolve(directory, 'simulation/node.ts');
  return (nodeClass ??= (createRequire(file)(file) as { readonly SimulatedNode: NodeClass }).SimulatedNode);
}

export class ThreadGuest implements Guest {
  readonly #options: ThreadGuestOptions;
  /** The events that the node has handled in this thread. */
  readonly #events: string[] = [];
  #handle: ((line: string) => string) | undefined;
  #process: Guest | undefined;
  #printed = '';
  #deadlineMs = 0;

  constructor(options: ThreadGuestOptions) {
    this.#options = options;
  }

  exchange(event: string, print: (text: string) => void): string {
    if (this.#process === undefined) {
      const response = this.#tryInThread(event);
      if (response !== undefined) {
        this.#events.push(event);
        if (this.#printed !== '') print(this.#printed);
        return response;
      }
      this.#handle = undefined;
      this.#process = this.#options.openProcess();
      for (const earlier of this.#events.splice(0)) this.#process.exchange(earlier, () => undefined);
    }
    return this.#process.exchange(event, print);
  }

  cpuMeter(): CpuMeter | undefined {
    return this.#process?.cpuMeter?.();
  }

  close(): void {
    this.#process?.close();
  }

  /** Returns undefined if the process has to handle the event. */
  #tryInThread(event: string): string | undefined {
    if (this.#events.length % eventsPerHeapReading === 0 && isHeapScarce()) return undefined;
    try {
      this.#handle ??= this.#load();
      this.#printed = '';
      this.#deadlineMs = performance.now() + (this.#options.eventMsMax ?? defaultEventMsMax);
      const response = this.#handle(event);
      // The node may have caught what a hook threw.
      this.#requireTime();
      return this.#printed.includes(responseMark) ? undefined : response;
    } catch {
      return undefined;
    }
  }

  #load(): (line: string) => string {
    const { script, directory } = this.#options;
    if (latest?.script !== script)
      latest = { script, module: compileScript(script, loadNodeClass(directory)) };
    const output = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        this.#printed += chunk.toString();
        done();
      },
    });
    let calls = 0;
    return scriptNode(loadNodeClass(directory), latest.module, {
      onLoop: this.#requireTime,
      onCall: () => {
        if (++calls < callsPerClockReading) return;
        // Once `#requireTime` has thrown, every further call throws too.
        this.#requireTime();
        calls = 0;
      },
      console: new Console(output),
    });
  }

  readonly #requireTime = (): undefined => {
    if (performance.now() > this.#deadlineMs) throw new Error('the event takes too long for this thread');
  };
}

function isHeapScarce(): boolean {
  const heap = getHeapStatistics();
  return heap.used_heap_size > heapShareMax * heap.heap_size_limit;
}
