/** What all stages have in common. A stage tests a node, writes its reports, and prints nothing. */
import type { ExpectedFailures } from '../check/expected/expected-failures.ts';
import type { Outage } from '../check/facts/outage.ts';
import { describeNode } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import type { Skip } from '../support/check-outcome.ts';
import { flag } from '../support/lab-command.ts';
import { firstCause, LabError, messageOf } from '../support/lab-error.ts';
import type { LogLine } from '../support/report-progress.ts';
import type { RunWatcher } from './cluster/run-watcher.ts';
import type { Finding, StageResult } from './result.ts';

export interface StageContext {
  /** The folder for runs, reports and reproducers. */
  readonly out: string;
  /** A stage that is aborted before it has found a failure throws a `LabError` with the code `interrupted`. */
  readonly signal: AbortSignal;
  readonly expected?: ExpectedFailures | undefined;
  readonly isThorough?: boolean | undefined;
  /** Whether the stage starts nothing more in real time after its first failure. */
  readonly stopsAtFailure?: boolean | undefined;
  /** Whether a failed run is shrunk. By default it is. */
  readonly shrinks?: boolean | undefined;
  /** When the command should be over, on the clock of `performance.now`. The search adapts to it. */
  readonly endMs?: number | undefined;

  /** What the earlier stages have found. */
  readonly findings?: readonly Finding[] | undefined;
  /** The factor by which time limits are extended on a slow machine. */
  readonly limitFactor?: number | undefined;

  /** Receives warnings, and progress that is worth a line of its own. */
  readonly logLine?: LogLine | undefined;
  /** Receives the text for the stage's line while it runs. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Follows the run of the stage `cluster`. */
  readonly runWatcher?: RunWatcher | undefined;
  /** Receives the failure of a real run before it is shrunk, which takes minutes. */
  readonly onFailureFound?: ((screen: FailureScreen) => void) | undefined;
  /** Called for each real cluster that `signal` has stopped. */
  readonly onClusterInterrupted?: ((outage: Outage | undefined) => void) | undefined;
}

export interface Stage {
  readonly name: string;
  /** The names under which the stage saves reproducers. By default, its own. */
  readonly savedAs?: readonly string[];
  /** Set if the stage runs in virtual time. It then runs even after a failure, because it may find a worse bug. */
  readonly isVirtual?: boolean;
  /** Set if the stage is one of several files. It runs even after a failure, and its error ends the command. */
  readonly isFile?: boolean;
  /** A stage that the earlier findings give nothing to do is not shown. */
  readonly isNeeded?: (context: StageContext) => boolean;
  /** @param seed the seed with which the stage failed in an earlier call */
  run(context: StageContext, seed?: number): Promise<StageResult>;
}

/** An error that ends a stage with a result of its own, instead of ending the command. */
export abstract class StageError extends LabError {
  abstract resultOf(stageName: string): StageResult;
}

/** The limit of docs/reference/contract.md. */
const readyMs = 10_000;

export function readyTimeoutMs({ limitFactor = 1 }: Pick<StageContext, 'limitFactor'>): number {
  return readyMs * limitFactor;
}

export function interrupted(when: string): LabError {
  return new LabError('interrupted', `interrupted ${when}`);
}

export function warnAboutCleanup({ logLine }: StageContext, error: unknown): void {
  logLine?.(`Cleanup failed: ${messageOf(firstCause(error))}`);
}

/** Returns the node with clusters whose removal only warns if it fails, because the watchdog removes what is left. */
export function toleratingCleanup(node: BuiltNode, context: StageContext): BuiltNode {
  const create: BuiltNode['create'] = async (options) => {
    const cluster = await node.create(options);
    const dispose = cluster[Symbol.asyncDispose].bind(cluster);
    cluster[Symbol.asyncDispose] = () =>
      Promise.resolve(dispose()).catch((error: unknown) => warnAboutCleanup(context, error));
    return cluster;
  };
  return { ...node, create };
}

/** Returns the flag that a printed command needs to accept the same failures. */
export function expectedFlag({ expected }: Pick<StageContext, 'expected'>): string[] {
  return flag('--expected-failures', expected?.file);
}

export function withNode(screen: FailureScreen, { spec }: Pick<BuiltNode, 'spec'>): FailureScreen {
  return { ...screen, node: describeNode(spec) };
}

/** What the wording of a result depends on. Every `BuiltNode` has it. */
export interface TestedProgram {
  readonly program: Pick<BuiltNode['program'], 'kind'>;
}

/** The lab lists the features of a raft.go, so its author cannot follow the usual remedy. */
export function featureSkip({ program }: TestedProgram, { reason, remedy }: Skip): Skip {
  return { reason, remedy: program.kind === 'course' ? 'These features are optional.' : remedy };
}

/** Which tests and seeds the user has asked for. */
export interface TestRequest {
  /** The value of `--only`. For the stage `course-tests` alone, it is a pattern of Go tests. */
  readonly only?: string | undefined;
  /** The first seed. It replaces the seed of an earlier failure. */
  readonly seed?: number | undefined;
  /** How long the stages `search` and `course-tests` try further seeds. */
  readonly searchMs?: number | undefined;
  /** Whether the simulator may hold a goroutine. By default it may. */
  readonly stalls?: boolean | undefined;
  /** Receives the output of a Go test that runs with one seed. */
  readonly output?: NodeJS.WriteStream | undefined;
}
