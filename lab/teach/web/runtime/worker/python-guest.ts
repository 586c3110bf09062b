/** Runs raft.py in this thread, on Pyodide: CPython as WebAssembly. */
import type { PyodideAPI } from 'pyodide';
import { GuestEnded, type Guest } from '../../../sim/guest/guest.ts';
import { SourceProblem } from '../../../sim/guest/typescript/source-problem.ts';
import { pythonFiles, pythonHost } from '../python-assets.ts';
import { openPyodide } from './open-pyodide.ts';
import { stuckMs, TimeLimit } from './time-limit.ts';

const project = '/starter';
const sigint = 2;

/** Pyodide's files are not at the given URL. */
export class PythonUnavailable extends Error {
  override readonly name = 'PythonUnavailable';
}

let interpreter: Promise<Interpreter> | undefined;

/**
 * @param folderUrl the absolute URL of Pyodide's files
 * @throws SourceProblem
 * @throws PythonUnavailable
 */
export async function loadPython(source: string, folderUrl: string): Promise<() => Guest> {
  interpreter ??= openPyodide(folderUrl).then(
    (pyodide) => new Interpreter(pyodide),
    (cause: unknown) => {
      throw new PythonUnavailable(`cannot load Pyodide from ${folderUrl}: ${String(cause)}`, { cause });
    },
  );
  const python = await interpreter;
  python.use(source);
  return () => python.launch(source);
}

class Interpreter {
  readonly #useSource: (source: string) => string | undefined;
  readonly #exchange: (process: number, event: string) => string;
  readonly #limit = new TimeLimit();
  /** The numbers of the host's processes without a node. Reusing one saves the imports. */
  readonly #idle: number[] = [];
  #processes = 0;
  #source: string | undefined;
  #print: (text: string) => void = () => undefined;
  #isWatching = false;

  constructor(pyodide: PyodideAPI) {
    pyodide.runPython(`import os; os.mkdir("${project}"); os.chdir("${project}")`);
    const write = pyodide.runPython(
      'lambda path, text: (os.makedirs(os.path.dirname(path), exist_ok=True), open(path, "w").write(text)) and None',
    ) as (path: string, text: string) => void;
    for (const [path, text] of Object.entries(pythonFiles)) write(path, text);
    pyodide.runPython(pythonHost);
    this.#useSource = pyodide.runPython('use_source') as (source: string) => string | undefined;
    this.#exchange = pyodide.runPython('exchange') as (process: number, event: string) => string;

    const decoder = new TextDecoder();
    const output = {
      write: (bytes: Uint8Array): number => {
        this.#print(decoder.decode(bytes, { stream: true }));
        return bytes.length;
      },
    };
    pyodide.setStdout(output);
    pyodide.setStderr(output);
    pyodide.setStdin({ error: true });
    // Python polls element 0 for a signal. Another thread could set it only in shared memory, which needs HTTP
    // headers that a static host does not send. So a getter decides.
    const signal = { get: () => this.#signal(), set: () => undefined };
    pyodide.setInterruptBuffer(Object.defineProperty({}, 0, signal) as Int32Array);
  }

  /** @throws SourceProblem */
  use(source: string): void {
    if (source === this.#source) return;
    const problem = this.#useSource(source);
    this.#source = problem === undefined ? source : undefined;
    if (problem === undefined) return;
    const { message, line } = JSON.parse(problem) as { message: string; line: number | null };
    throw new SourceProblem(message, line ?? undefined);
  }

  launch(source: string): Guest {
    let process: number | undefined = this.#idle.pop() ?? this.#processes++;
    return {
      exchange: (event, print) => {
        if (process === undefined) throw new Error('the node has stopped');
        this.use(source);
        return this.#run(process, event, print);
      },
      close: () => {
        if (process !== undefined) this.#idle.push(process);
        process = undefined;
      },
    };
  }

  #run(process: number, event: string, print: (text: string) => void): string {
    this.#print = print;
    this.#limit.restart();
    this.#isWatching = true;
    const response = this.#exchange(process, event);
    this.#isWatching = false;
    // A traceback ends with the innermost frame.
    if (this.#limit.wasExceeded)
      throw new GuestEnded({ stuckMs, stack: response.split('\n').reverse().join('\n') });
    if (response.startsWith('{')) return response;
    print(response);
    throw new GuestEnded({ code: 1 });
  }

  /** Interrupts only once, so that the host can format the traceback. */
  #signal(): number {
    if (!this.#isWatching || !this.#limit.poll()) return 0;
    this.#isWatching = false;
    return sigint;
  }
}
