/** Runs raft.ts in this thread, in Node or in a browser, as the starter's simulation/main.ts does in a process. */
import { linkScript } from './link-script.ts';
import { parseScript, scope } from './script-edits.ts';
import { traceScript } from './trace-script.ts';

/** Nothing can interrupt a thread, so the script calls hooks, which may throw. */
export interface ScriptHost {
  /** Called in each iteration of a loop. */
  readonly onLoop: () => undefined;
  /** Called at the start of each function. */
  readonly onCall: () => undefined;
  readonly console: object;
}

/** A `SimulatedNode` of the starter's simulation/node.ts. The lab only passes its arguments through. */
export interface StarterNode {
  readonly plumbing: object;
  readonly tracer: object | undefined;
  readonly random: () => number;
  start(raftClass: never): string;
  handle(event: never): string;
}
export type NodeClass = new (start: never) => StarterNode;

/** Evaluates the student's file, and returns its class `Raft`. Each start calls it, so that the file remembers nothing. */
export type RaftModule = (node: StarterNode, math: Math, host: ScriptHost) => unknown;

/**
 * @param script raft.ts without its types
 * @throws SyntaxError or SourceProblem
 */
export function compileScript(script: string, SimulatedNode: NodeClass): RaftModule {
  const provided = Object.keys(new SimulatedNode({ now: 0, electionMs: [0, 0] } as never).plumbing);
  const compile = (text: string): RaftModule => evaluate(linkScript(parseScript(text), provided));
  const plain = compile(script);
  let traced: RaftModule | undefined;
  return (node, math, host) =>
    (node.tracer === undefined ? plain : (traced ??= compile(traceScript(script, 'raft.ts'))))(
      node,
      math,
      host,
    );
}

function evaluate(body: string): RaftModule {
  // As in the starter's process.
  Error.stackTraceLimit = Math.max(20, Error.stackTraceLimit || 0);
  const node = `{plumbing:${scope.plumbing},tracer:${scope.tracer}}`;
  const host = `{onLoop:${scope.onLoop},onCall:${scope.onCall},console}`;
  // The inner function lets the file declare any name. Nothing here may add a line before the body.
  return (0, eval)(`(${node},Math,${host})=>(function(){${body}})()\n//# sourceURL=raft.ts`) as RaftModule;
}

/** Returns one incarnation, as a function from an event to its response. The first event must be `start`. */
export function scriptNode(
  SimulatedNode: NodeClass,
  module: RaftModule,
  host: ScriptHost,
): (line: string) => string {
  let node: StarterNode | undefined;
  return (line) => {
    const event: unknown = JSON.parse(line);
    if (node !== undefined) return node.handle(event as never);
    node = new SimulatedNode(event as never);
    const math = Object.create(Math, { random: { value: node.random } }) as Math;
    return node.start(module(node, math, host) as never);
  };
}
