/** Divides the CPU time of the lab's command and drivers by cause, from their threads' times and V8's profiles. */
import { readdirSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import { programNameOf, readProc } from '../../lab/os/proc.ts';
import { home } from './session.ts';

const otherThreads: Readonly<Record<string, string>> = {
  V8Worker: "JIT and GC, on V8's threads",
  'libuv-worker': "files, on libuv's threads",
  'v8:ProfEvntProc': 'the profiler itself',
};

export class CpuCauses {
  /** The variables that make the command and its drivers write profiles. The other helpers do not inherit them. */
  readonly environment: NodeJS.ProcessEnv;
  readonly #folder: string;
  /** By the ID of a thread. */
  readonly #threads = new Map<number, { readonly name: string; readonly ms: number }>();

  constructor(folder: string) {
    this.#folder = folder;
    const { NODE_OPTIONS = '' } = process.env;
    this.environment = { NODE_OPTIONS: `${NODE_OPTIONS} --cpu-prof --cpu-prof-dir="${folder}"` };
  }

  sample(pid: number): void {
    for (const thread of threadsOf(pid)) {
      const ns = Number.parseInt(readProc(`${pid}/task/${thread}/schedstat`), 10);
      const name = thread === pid ? 'main' : programNameOf(thread);
      if (ns > 0) this.#threads.set(thread, { name, ms: ns / 1e6 });
    }
  }

  /** Call this after the processes have exited. A module's time includes that of its system calls and libraries. */
  cpuMs(): Map<string, number> {
    const causes = new Map<string, number>();
    const add = (cause: string, ms: number): void => void causes.set(cause, (causes.get(cause) ?? 0) + ms);
    const samples = readdirSync(this.#folder).flatMap((file) => causesIn(join(this.#folder, file)));
    let mainMs = 0;
    for (const { name, ms } of this.#threads.values())
      if (name === 'main' && samples.length > 0) mainMs += ms;
      else add(otherThreads[name] ?? 'other threads', ms);
    for (const cause of samples) add(cause, mainMs / samples.length);
    return causes;
  }
}

function threadsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return [];
  }
}

/** Returns the cause of each sample in which a main thread was busy: the innermost module of the lab, if there is one. */
function causesIn(file: string): string[] {
  if (!/\.0\.\d+\.cpuprofile$/.test(file)) return [];
  const { nodes, samples = [] } = JSON.parse(readFileSync(file, 'utf8')) as Profiler.Profile;
  const modules = new Map<number, string | undefined>();
  const causes = new Map<number, string>();
  // A caller precedes its callees.
  for (const { id, callFrame, children = [] } of nodes) {
    const { url, functionName } = callFrame;
    const isOwn = url.includes(`${home}/`) && !url.includes('/node_modules/');
    const module = isOwn ? url.slice(url.indexOf(home) + home.length + 1) : modules.get(id);
    for (const child of children) modules.set(child, module);
    const isSpecial = functionName === '(idle)' || functionName === '(garbage collector)';
    causes.set(id, isSpecial ? functionName : (module ?? "Node's event loop, sockets and promises"));
  }
  return samples.map((id) => causes.get(id) ?? '').filter((cause) => cause !== '(idle)');
}
