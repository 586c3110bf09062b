/** Runs raft.ts in this thread. It does what the starter's simulation/main.ts does in a process. */
import {
  SimulatedNode,
  type NodeEvent,
  type StartEvent,
} from '../../../../examples/starters/typescript/simulation/node.ts';
import { GuestEnded, type Guest } from '../../guest/guest.ts';
import { compileTypeScript, scope } from './compile-typescript.ts';
import { formatPrint } from './print-format.ts';
import { stuckMs, TimeLimit } from './time-limit.ts';

type RaftClass = Parameters<SimulatedNode['start']>[0];
/** Evaluates the student's file for each start, so that it remembers nothing. */
type Module = (plumbing: object, poll: () => void, math: Math, console: object) => RaftClass;

const anyStart = { now: 0, electionMs: [0, 0] } as StartEvent;
/** A frame of the student's file, as Chromium, Firefox and Safari write it. */
const ownFrame = /(?:at ([^(\n]+) \(|([\w$#]*)@)?(raft\.ts:\d+:\d+)/g;

/** @throws SourceProblem */
export function loadTypeScript(source: string): () => Guest {
  const body = compileTypeScript(source, Object.keys(new SimulatedNode(anyStart).plumbing));
  const parameters = [scope.plumbing, scope.poll, 'Math', 'console'].join();
  // The inner function lets the file declare any name. Nothing here may add a line before the body.
  const script = `(${parameters})=>(()=>{${body}})()\n//# sourceURL=raft.ts`;
  const module = (0, eval)(script) as Module;
  Error.stackTraceLimit = 20;
  return () => new TypeScriptGuest(module);
}

class TypeScriptGuest implements Guest {
  readonly #module: Module;
  readonly #limit = new TimeLimit();
  #node: SimulatedNode | undefined;
  #print: (text: string) => void = () => undefined;
  /** Kept here, because the student's code may catch what `poll` throws. */
  #stuck: GuestEnded | undefined;

  constructor(module: Module) {
    this.#module = module;
  }

  exchange(line: string, print: (text: string) => void): string {
    const event = JSON.parse(line) as StartEvent | NodeEvent;
    this.#print = print;
    this.#limit.restart();
    let response;
    try {
      response = event.event === 'start' ? this.#start(event) : this.#node?.handle(event);
    } catch (error) {
      if (this.#stuck === undefined) print(describeError(error));
    }
    if (this.#stuck !== undefined || response === undefined) throw this.#stuck ?? new GuestEnded({ code: 1 });
    return response;
  }

  close(): void {
    this.#node = undefined;
  }

  #start(event: StartEvent): string {
    const node = new SimulatedNode(event);
    this.#node = node;
    const poll = (): void => {
      if (this.#limit.poll())
        throw (this.#stuck ??= new GuestEnded({ stuckMs, stack: new Error().stack ?? '' }));
    };
    const math = Object.create(Math, { random: { value: node.random } }) as Math;
    const log = (...values: unknown[]): void => this.#print(`${formatPrint(values)}\n`);
    // Every method of the console prints its arguments.
    return node.start(this.#module(node.plumbing, poll, math, new Proxy({}, { get: () => log })));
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
