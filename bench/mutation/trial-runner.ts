/** Prepares a mutant, and runs one stage of a lab on it in a child process. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import { temporaryDirectory } from '../support/session.ts';
import { selectMutant, writeJoinedSolution } from './course-module.ts';
import { applyEdit } from './edit.ts';
import type * as buildWasm from '../../lab/teach/raftgo/build-wasm.ts';
import { mutantsOf, readSource, type Mutant, type Subject } from './mutants.ts';
import { control, virtualStages, type Measured, type Stage, type VirtualTask } from './trial.ts';

/** The CPU time that a trial may use beyond its search. It ends a mutant that loops for ever. */
const extraSecondsMax = 40;
const signalMs = 50;
const trialMsMax = 3_600_000;

export class TrialRunner {
  readonly #work = temporaryDirectory('raft-lab-mutation');
  readonly #lab: string;
  readonly #subject: Subject;
  readonly #searchSeconds: number;
  #joined: Uint8Array | undefined;

  constructor(lab: string, subject: Subject, searchSeconds: number) {
    this.#lab = lab;
    this.#subject = subject;
    this.#searchSeconds = searchSeconds;
  }

  /** @param mutant undefined for the control */
  run(stage: Stage, mutant: Mutant | undefined): Promise<Measured> {
    const virtual = virtualStages.find((name) => name === stage);
    return virtual === undefined ? this.#inRealTime(stage, mutant) : this.#inVirtualTime(virtual, mutant);
  }

  /** Runs a script of the measured lab, because each commit has scripts for its own modules. */
  runScript(
    mutant: Mutant | undefined,
    [script, ...args]: readonly [string, ...string[]],
    seconds = extraSecondsMax,
  ): Promise<SpawnSyncReturns<string>> {
    const argv = [...this.#nodeCommand(mutant), join(this.#lab, script), ...args];
    return this.#spawn('bash', ['-c', `ulimit -c 0 -t ${seconds}; exec "$@"`, '-', ...argv]);
  }

  async #inVirtualTime(stage: VirtualTask['stage'], mutant: Mutant | undefined): Promise<Measured> {
    const wasm = this.#subject === 'course' ? await this.#writeWasm(mutant) : undefined;
    const task: VirtualTask = { lab: this.#lab, stage, wasm, searchSeconds: this.#searchSeconds };
    const seconds = extraSecondsMax + (stage === 'simulation' ? this.#searchSeconds : 0);
    const { status, signal, stdout, stderr } = await this.runScript(
      mutant,
      ['bench/mutation/virtual-trial.ts', JSON.stringify(task)],
      seconds,
    );
    if (status === 0) return JSON.parse(stdout) as Measured;
    const cause = /^.*error:.*$/im.exec(stderr)?.[0] ?? signal ?? `exit code ${status}`;
    return { outcome: 'inconclusive', detail: `no verdict: ${cause}`, seconds };
  }

  async #inRealTime(stage: Stage, mutant: Mutant | undefined): Promise<Measured> {
    const folder = join(this.#work, `${mutant?.id ?? control}-${stage}`);
    let node = [
      '--cmd',
      [...this.#nodeCommand(mutant), join(this.#lab, 'node/main.ts')].map(shellWord).join(' '),
    ];
    if (this.#subject === 'course') {
      const raft = await writeSolution(folder);
      if (mutant !== undefined) writeMutated(raft, mutant);
      node = ['--course', raft];
    }
    const beganMs = performance.now();
    const argv = ['verify', ...node, '--stage', stage, '--out', join(folder, 'store')];
    const { status, stdout, stderr } = await this.#spawn(join(this.#lab, 'raft-lab'), argv);
    return {
      outcome: (['passed', 'killed'] as const)[status ?? -1] ?? 'inconclusive',
      detail: /^(?:FAIL|UNDECIDED).*/m.exec(stdout + stderr)?.[0] ?? `exit code ${status}`,
      seconds: (performance.now() - beganMs) / 1_000,
    };
  }

  async #spawn(command: string, argv: readonly string[]): Promise<SpawnSyncReturns<string>> {
    const env = {
      ...process.env,
      NODE_COMPILE_CACHE: join(this.#lab, '.cache/node'),
      NODE_OPTIONS: '--max-old-space-size=1024',
    };
    const result = spawnSync(command, argv, { env, encoding: 'utf8', timeout: trialMsMax });
    // Lets a pending signal end this process, so that an interrupted trial is not recorded.
    await sleep(signalMs);
    return result;
  }

  async #writeWasm(mutant: Mutant | undefined): Promise<string> {
    // Versions before 0.9 have no folder for teaching.
    const teach = existsSync(join(this.#lab, 'lab/teach')) ? 'lab/teach' : 'lab';
    const { buildCourseWasm } = (await import(
      join(this.#lab, teach, 'raftgo/build-wasm.ts')
    )) as typeof buildWasm;
    this.#joined ??= await buildCourseWasm(
      await writeJoinedSolution(join(this.#work, 'joined'), mutantsOf('course')),
    );
    const file = join(this.#work, 'mutant.wasm');
    writeFileSync(file, selectMutant(this.#joined, mutant?.id ?? control));
    return file;
  }

  /** Returns the start of a command that runs Node with a mutated core. */
  #nodeCommand(mutant: Mutant | undefined): string[] {
    const command = [process.execPath, '--conditions=raft-lab:source'];
    if (mutant === undefined || this.#subject === 'course') return command;
    const original = join(this.#lab, mutant.file);
    if (readFileSync(original, 'utf8') !== readSource(mutant.file))
      throw new Error(
        `${mutant.file} differs in the measured commit. Check out a commit in which it is the same.`,
      );
    const query = new URLSearchParams({
      original: pathToFileURL(original).href,
      mutated: writeMutated(this.#work, mutant),
    });
    return [...command, `--import=${import.meta.resolve('./replace-module.ts')}?${query.toString()}`];
  }
}

function writeMutated(folder: string, mutant: Mutant): string {
  const file = join(folder, basename(mutant.file));
  writeFileSync(file, applyEdit(readSource(mutant.file), mutant));
  return file;
}
