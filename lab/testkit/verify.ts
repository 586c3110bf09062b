/** Runs the stages of `raft-lab verify` from a user's test. */
import { join } from 'node:path';
import type { Outcome } from '../check/check-result.ts';
import { describeNode } from '../cluster/node-spec.ts';
import { isWritable, resultsFolders } from '../hosts/project/own-folders.ts';
import { outcomeLines, passLines } from '../results/report/outcome-screen.ts';
import { withSavedReproducers, suiteStages, verifyRequest } from '../prepare/suites.ts';
import { outcomeOf } from '../stages/result.ts';
import type { StageGroups, VerifyOutcome } from '../stages/run-stages.ts';
import { stageLine } from '../stages/stage-lines.ts';
import { verifyFile } from '../stages/stage-reports.ts';
import { stageNamed, type StageName } from '../stages/stage-names.ts';
import { buildTestbed } from '../prepare/build-testbed.ts';
import type { LocalTestbed } from '../stages/testbed/testbed.ts';
import { passScreen } from '../stages/verdict-screen.ts';
import { verifyStages } from '../stages/verify.ts';
import { usage } from '../support/lab-error.ts';
import { removeOldPasses } from '../support/results-folder.ts';
import { renderScreen } from './run-history.ts';
import { contextFrom, specFrom, type NodeSettings } from './settings.ts';
import { outOfTime } from './test-time.ts';
import type { Simulator } from '../sim/index.ts';
import { storedStageName } from '../stages/stage-names.ts';

export interface VerifySettings extends Omit<NodeSettings, 'seed' | 'keepGoing'> {
  /** Runs only these stages. If one of them is skipped, the result is inconclusive. */
  readonly stage?: StageName | readonly StageName[];
  /** For an unfinished node: tests only these parts of the rubric, such as `election,replication`. */
  readonly part?: string;
  /** Tries every crash point, and searches for three minutes. */
  readonly thorough?: boolean;
  /** How long the stage `search` runs, like `--for`. */
  readonly searchMs?: number;
}

/** The result of `verify`, for `assertPassed`. */
export class VerifyResult {
  /** The exit code that `raft-lab verify` would have (docs/reference/results.md). */
  readonly exitCode: VerifyOutcome['exitCode'];
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  /** The stages that ran to their end. */
  readonly stages: readonly { readonly name: string; readonly outcome: Outcome; readonly summary: string }[];
  readonly #report: string;

  constructor(node: string, verdict: VerifyOutcome, report = '') {
    const { exitCode, stages, screen } = verdict;
    this.exitCode = exitCode;
    this.outcome = (['passed', 'failed', 'failed', 'inconclusive', 'inconclusive'] as const)[exitCode];
    this.stages = stages.map((stage) => ({
      name: storedStageName(stage.name),
      outcome: outcomeOf(stage),
      summary: stage.summary,
    }));
    const end =
      screen === undefined
        ? outcomeLines(passScreen(verdict, { links: Object.entries({ node, report }) }), passLines - 2)
        : [renderScreen(screen)];
    this.#report = [...stages.map((stage) => stageLine(stage)), '', ...end].join('\n');
  }

  toString(): string {
    return this.#report;
  }
}

/** Finds and builds the node, and runs every stage that applies to it until one fails. That takes a few minutes. */
export async function verify(settings: VerifySettings = {}): Promise<VerifyResult> {
  using time = outOfTime();
  for (const folder of await resultsFolders(settings.out, isWritable)) await removeOldPasses(folder);
  const spec = await specFrom(settings, true);
  const context = { ...(await contextFrom(settings, time.signal)), isThorough: settings.thorough };
  const testbed = await buildTestbed(spec, context);
  const groups = await withSavedReproducers(
    testbed,
    context.out,
    await stagesFor(testbed, context.out, settings),
  );
  const verdict = await verifyStages(testbed, groups, context);
  time.signal.throwIfAborted();
  return new VerifyResult(describeNode(spec), verdict, join(context.out, verifyFile));
}

async function stagesFor(
  testbed: LocalTestbed<Simulator>,
  out: string,
  settings: VerifySettings,
): Promise<StageGroups> {
  const { part, stage, searchMs } = settings;
  if (part === undefined)
    return suiteStages(
      testbed,
      out,
      await verifyRequest(testbed.node.spec, {
        stages: stage === undefined ? undefined : [stage].flat().map(stageNamed),
        searchMs,
      }),
    );
  const other = (['stage', 'thorough', 'searchMs', 'adapter', 'expectedFailures'] as const).find((name) =>
    Boolean(settings[name]),
  );
  if (other !== undefined)
    throw usage(
      `part runs the tests that grade a part of the rubric, so ${other} does not apply. Omit one of them.`,
    );
  return (await import('../teach/index.ts')).stagesOfParts(testbed, part);
}
