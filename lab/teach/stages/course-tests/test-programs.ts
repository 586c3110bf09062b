/** Builds the course's tests for each clock when that is first needed, and decides where they run. */
import { buildLimits } from '../../../hosts/build-watch.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import { giveToSandboxUser, isRoot } from '../../../os/sandbox-user.ts';
import { sandboxFor } from '../../../os/sandbox/sandbox.ts';
import { CompileError } from '../../raftgo/go-build.ts';
import { buildTests } from '../../raftgo/go-test/build-tests.ts';
import { listTests, type GoTestRunOptions, type TestProgram } from '../../raftgo/go-test/run-test.ts';
import { testLimits } from '../../raftgo/go-test/test-limits.ts';
import type { TestSuite } from '../../raftgo/go-test/test-suite.ts';
import { runBuild } from '../../../hosts/project/run-build.ts';
import { LabError, usage } from '../../../support/lab-error.ts';

/** For code that is not the user's own. Each test runs like a submission's build. */
export interface Isolation {
  /** The copy of the submission. It must belong to the lab's user, and contain no symlinks. It is not changed. */
  readonly top: string;
  readonly cluster: BuiltNode['kind'];
  /** Any image with a shell and awk. */
  readonly image: string | undefined;
}

export interface ListedProgram extends TestProgram {
  readonly tests: readonly string[];
  readonly whyRealTime?: string;
}

/** Solutions often leave their prints on. */
const sandboxLimits = { ...buildLimits, outputBytes: 2 ** 30, timeMs: testLimits.realMs };

export function isObstacle(error: unknown): error is LabError {
  return error instanceof LabError && (error.code === 'usage' || error.code === 'environment');
}

export class TestPrograms implements AsyncDisposable {
  readonly runOptions: GoTestRunOptions & { readonly signal: AbortSignal };
  /** Under root, the end of an isolated process kills all others of the submission's user. */
  readonly allowsParallelRuns: boolean;
  readonly #suite: TestSuite;
  readonly #top: string | undefined;
  readonly #cleanup = new AsyncDisposableStack();
  #real: Promise<ListedProgram> | undefined;

  constructor(suite: TestSuite, options: TestPrograms['runOptions'], isolation: Isolation | undefined) {
    const sandbox: GoTestRunOptions['sandbox'] =
      isolation &&
      (async (line, directory, signal = options.signal) =>
        runBuild({
          ...isolation,
          line,
          directory,
          sandbox: await sandboxFor(directory, isolation.top),
          limits: sandboxLimits,
          signal,
        }));
    this.#suite = suite;
    this.#top = isolation?.top;
    this.allowsParallelRuns = isolation === undefined || (isolation.cluster === 'process' && !isRoot());
    this.runOptions = { ...options, sandbox };
  }

  /** Builds the tests for virtual time, or as they are if they do not build or start that way. */
  async preferred(): Promise<ListedProgram> {
    try {
      return await this.#build('virtual');
    } catch (error) {
      if (!isObstacle(error)) throw error;
      const whyRealTime =
        error instanceof CompileError ? "They do not compile with the lab's insertions." : error.message;
      return { ...(await this.real()), whyRealTime };
    }
  }

  real(): Promise<ListedProgram> {
    return (this.#real ??= this.#build('real'));
  }

  async #build(clock: TestProgram['clock']): Promise<ListedProgram> {
    const { signal } = this.runOptions;
    const sandbox = this.#top === undefined ? undefined : await sandboxFor(this.#top);
    const program = this.#cleanup.use(
      await buildTests(this.#suite, clock, { signal, limits: sandbox && buildLimits, sandbox }),
    );
    if (sandbox !== undefined && isRoot()) await giveToSandboxUser(program.folder);
    const listed = await listTests(program, '.', this.runOptions);
    if ('problem' in listed)
      throw usage(`In ${clock} time, the test program ends before its first test:\n\n${listed.problem}\n`);
    if (listed.tests.length === 0) throw usage(`The files in ${this.#suite.folder} contain no test.`);
    return { ...program, ...listed };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync();
  }
}
