/** Prepares a built module for any number of runs. */
import { LabError, messageOf } from '../../support/lab-error.ts';
import { sourceMapSchema, type SourceMap } from '../../course/source-map.ts';
import { Frame } from './frames.ts';
import { GoInstance, type CompiledModule } from './go-instance.ts';
import { limitModule } from './limit-module.ts';
import { Usage } from './limits.ts';
import { dataFolder, MemoryDisk } from './memory-disk.ts';
import { wasm, type WasmModule } from './web-assembly.ts';

/** It can be posted to a worker, which then shares the compiled code. */
export interface CourseProgram extends SourceMap, CompiledModule {
  /** The conventions of the student's Raft, as `labrpc.Learn` saved them. Empty if that Raft crashed. */
  readonly traits: string;
  /** False if the module was built without the edits of Go's runtime. Added prints may then change a run. */
  readonly isPrintSafe: boolean;
  /** The version of Go that built the module, such as `go1.26.1`. Another version gives other runs. */
  readonly goVersion: string;
}

export const traitsPath = `${dataFolder}/learned.json`;
/** `labrpc.Learn` gives up earlier than this. */
const learnNsMax = 60e9;

/**
 * @param bytes the result of `buildCourseWasm`
 * @throws LabError `usage` if the bytes are no such module, or if the program fails while Go initializes it
 */
export function loadCourseProgram(bytes: Uint8Array): CourseProgram {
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
  const disk = new MemoryDisk();
  let [nowNs, output] = [0, ''];
  let built: (SourceMap & Pick<CourseProgram, 'isPrintSafe'>) | undefined;
  try {
    // Without RAFT_ID, the program sends its source map, learns the traits, and exits.
    const instance = new GoInstance(compiled, {
      env: {},
      seed: 1,
      disk,
      usage: new Usage(() => nowNs),
      stall: () => 0,
      flushed: () => undefined,
      print: (text) => (output = (output + text.toString()).slice(-2_000)),
      receive: (kind, id, data) => {
        if (kind === Frame.sourceMap)
          built ??= { ...sourceMapSchema.parse(JSON.parse(data.toString())), isPrintSafe: id === 1 };
      },
    });
    for (; nowNs < learnNsMax; nowNs = instance.wakeNs) instance.step(nowNs);
  } catch (error) {
    // Once the source map has arrived, a crash is left to the runs, which report it in more detail.
    output += messageOf(error);
  }
  if (built === undefined)
    throw new LabError(
      'usage',
      `Your package fails before Make is called, in an init function or a variable's initializer:\n\n${output}\n`,
    );
  const traits = Buffer.from(disk.files.get(traitsPath)?.data ?? []).toString();
  return { ...built, ...compiled, traits, goVersion: goVersionOf(compiled.module) };
}

/** Go's linker writes its version into the module's `producers` section. */
function goVersionOf(module: WasmModule): string {
  const [section = new ArrayBuffer(0)] = wasm.Module.customSections(module, 'producers');
  return /go1[\w.]+/.exec(Buffer.from(section).toString('latin1'))?.[0] ?? 'an unknown version of Go';
}
