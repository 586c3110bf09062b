/** Prepares a built module for any number of runs. */
import { quotedLine } from '../../../formats/history/free-form-lines.ts';
import { doesNotStart, type NotSimulated } from '../../raftgo/not-simulated.ts';
import { sourceMapSchema, type SourceMap } from '../../../formats/recording/source-map.ts';
import { memberTrials } from '../../raftgo/trial-start.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { Frame } from './frames.ts';
import { GoInstance, type CompiledModule } from './go-instance.ts';
import { limitModule } from './limit-module.ts';
import { LimitExceeded, Usage } from '../../../sim/cluster/limits.ts';
import { dataFolder, MemoryDisk } from '../machine/memory-disk.ts';
import { OutputCollector } from '../machine/node-output.ts';
import { ProgramExit } from '../../../sim/cluster/program-exit.ts';
import { wasm, type WasmModule } from './web-assembly.ts';

/** A compiled program can be posted to a worker, which then shares the compiled code. */
export interface GoProgram extends SourceMap, CompiledModule {
  /** The conventions of the student's Raft, as `labrpc.Learn` saved them. Empty if that Raft crashed. */
  readonly traits: string;
  /** Set if a trial start failed. Only a start outside the simulator shows whether the code is at fault. */
  readonly failedStart: NotSimulated | undefined;
  /** Whether `Make` succeeds. A failed start is then that of the trial which learns the conventions, among fake peers. */
  readonly startsAlone: boolean;
  /** The user's environment variables, which every node gets. */
  readonly env: Readonly<Record<string, string>>;
  /** False if the module was built without the edits of Go's runtime. Added prints may then change a run. */
  readonly isPrintSafe: boolean;
  /** The version of Go that built the module, such as `go1.26.1`. Another version gives other runs. */
  readonly goVersion: string;
}

export const traitsPath = `${dataFolder}/learned.json`;
/** `labrpc.Learn` gives up earlier than this. */
const learnNsMax = 60e9;
const outputLinesMax = 20;
/** A program that fails in an `init` function has not sent its source map yet. */
const noSourceMap = { packagePath: '', files: [], sources: [], sites: [], blocks: [], isPrintSafe: true };

/**
 * @param bytes the result of `buildCourseWasm`
 * @throws LabError `usage` if the bytes are no such module
 */
export function loadGoProgram(bytes: Uint8Array, env: GoProgram['env'] = {}): GoProgram {
  let compiled: CompiledModule;
  try {
    const limited = limitModule(bytes);
    compiled = { module: new wasm.Module(limited.bytes), dataPages: limited.dataPages };
  } catch (error) {
    throw new LabError(
      'usage',
      `The WebAssembly module cannot be used: ${messageOf(error)}. Build it again.`,
      { cause: error },
    );
  }
  const learned = runTrial(compiled, env);
  const alone = memberTrials
    .values()
    .map((member) => runTrial(compiled, { ...env, ...member }))
    .find(({ ending }) => !(ending instanceof ProgramExit && ending.code === 0));
  const failed =
    alone ?? (learned.traits === '' && learned.built?.service === undefined ? learned : undefined);
  return {
    ...(learned.built ?? noSourceMap),
    ...compiled,
    env,
    traits: learned.traits,
    failedStart: failed && describeStart(failed.ending, failed.output),
    startsAlone: alone === undefined,
    goVersion: goVersionOf(compiled.module),
  };
}

/** Without RAFT_ID, the program sends its source map, starts the student's Raft outside any cluster, and exits. */
function runTrial(compiled: CompiledModule, env: GoProgram['env']) {
  const disk = new MemoryDisk();
  let nowNs = 0;
  const output = new OutputCollector('n1', () => nowNs);
  let ending: unknown;
  let instance: GoInstance | undefined;
  let built: (SourceMap & Pick<GoProgram, 'isPrintSafe'>) | undefined;
  try {
    instance = new GoInstance(compiled, {
      env,
      seed: 1,
      disk,
      usage: new Usage(() => nowNs),
      stall: () => 0,
      flushed: () => undefined,
      print: (text) => output.write(text.toString()),
      receive: (kind, id, data) => {
        if (kind === Frame.sourceMap)
          built ??= { ...sourceMapSchema.parse(JSON.parse(data.toString())), isPrintSafe: id === 1 };
      },
    });
    for (; nowNs < learnNsMax; nowNs = instance.wakeNs) instance.step(nowNs);
  } catch (error) {
    ending = error;
  }
  instance?.memory.release();
  return { built, ending, output, traits: Buffer.from(disk.files.get(traitsPath)?.data ?? []).toString() };
}

/** @param ending what stopped the program, or undefined if it was still blocked after `learnNsMax` */
function describeStart(ending: unknown, { fatal, tail }: OutputCollector): NotSimulated {
  const all = tail.trimEnd().split('\n');
  const lines = fatal === undefined ? all.slice(-outputLinesMax) : all.slice(0, outputLinesMax);
  const problem = (): string => {
    if (ending === undefined) return 'it blocks for ever';
    if (ending instanceof LimitExceeded) return `it ${ending.message}`;
    if (fatal !== undefined) return lines[0] ?? '';
    const [last] = ending instanceof ProgramExit ? quotedLine(lines.at(-1) ?? '') : [];
    return last ?? messageOf(ending);
  };
  return doesNotStart(problem(), lines.join('\n'));
}

/** Go's linker writes its version into the module's `producers` section. */
function goVersionOf(module: WasmModule): string {
  const [section = new ArrayBuffer(0)] = wasm.Module.customSections(module, 'producers');
  return /go1[\w.]+/.exec(Buffer.from(section).toString('latin1'))?.[0] ?? 'an unknown version of Go';
}
