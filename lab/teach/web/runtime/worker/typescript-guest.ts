/** Runs raft.ts in this thread. It does what the starter's simulation/main.ts does in a process. */
import { SimulatedNode } from '../../../../../examples/starters/typescript/simulation/node.ts';
import { GuestEnded, type Guest } from '../../../sim/guest/guest.ts';
import { scriptNode, type RaftModule } from '../../../sim/guest/typescript/script-node.ts';
import { compileTypeScript } from './compile-typescript.ts';
import { formatPrint } from './print-format.ts';
import { stuckMs, TimeLimit } from './time-limit.ts';

/** A frame of the student's file, as Chromium, Firefox and Safari write it. */
const ownFrame = /(?:at ([^(\n]+) \(|([\w$#]*)@)?(raft\.ts:\d+:\d+)/g;

/** @throws SourceProblem */
export function loadTypeScript(source: string): () => Guest {
  const module = compileTypeScript(source, SimulatedNode);
  return () => new TypeScriptGuest(module);
}

class TypeScriptGuest implements Guest {
  readonly #handle: (line: string) => string;
  readonly #limit = new TimeLimit();
  #print: (text: string) => void = () => undefined;
  /** Kept here, because the student's code may catch what `onLoop` throws. */
  #stuck: GuestEnded | undefined;

  constructor(module: RaftModule) {
    const log = (...values: unknown[]): void => this.#print(`${formatPrint(values)}\n`);
    this.#handle = scriptNode(SimulatedNode, module, {
      onLoop: () => {
        if (this.#limit.poll())
          throw (this.#stuck ??= new GuestEnded({ stuckMs, stack: new Error().stack ?? '' }));
      },
      onCall: () => undefined,
      // Every method of the console prints its arguments.
      console: new Proxy({}, { get: () => log }),
    });
  }

  exchange(line: string, print: (text: string) => void): string {
    this.#print = print;
    this.#limit.restart();
    let response;
    try {
      response = this.#handle(line);
    } catch (error) {
      if (this.#stuck === undefined) print(describeError(error));
    }
    if (this.#stuck !== undefined || response === undefined) throw this.#stuck ?? new GuestEnded({ code: 1 });
    return response;
  }

  close(): void {
    // The node holds nothing but memory.
  }
}

/** Returns what Node prints for an uncaught error, with only the student's frames. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return `Uncaught ${formatPrint([error])}\n`;
  const frames = Array.from(error.stack?.matchAll(ownFrame) ?? [], ([, chromium, other, position]) => {
    const name = chromium ?? other ?? '';
    return name === '' ? `    at ${position}\n` : `    at ${name} (${position})\n`;
  });
  return `${String(error)}\n${frames.join('')}`;
}
