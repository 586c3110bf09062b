/** A run within a test, with the same folder, cluster and judgement as on the command line. */
import { join, relative } from 'node:path';
import { expect } from '@jest/globals';
import { chooseNode } from '../course/choose-node.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { createRunDirectory, keepPlan } from '../results/run-store/run-directory.ts';
import { judgeAndReport, runInto } from '../results/run-store/stored-run.ts';
import { pinsOf, pinsSomething } from '../run/nemesis/pins.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { skipLines } from '../results/report/skips.ts';
import type { RunDriver } from '../run/phases.ts';
import type { RunOutcome } from '../run/run.ts';
import { RunHistory } from './run-history.ts';
import { choiceFrom, type NodeSettings } from './settings.ts';

const labCommand = 'npx raft-lab';

export interface OpenRun {
  /** The run's folder, as seen from the working directory. */
  readonly directory: string;
  start(signal: AbortSignal, conductor?: RunDriver): Promise<RunOutcome>;
  /** Judges the recorded history by the plan that was carried out, and writes the reports. */
  finish(outcome: RunOutcome, plan: Plan): Promise<RunHistory>;
}

export async function openRun(settings: NodeSettings, plan: Plan): Promise<OpenRun> {
  const { env = {}, out = 'store', keepGoing = false } = settings;
  const choice = choiceFrom(settings);
  const chosen = await chooseNode(choice, (line) => process.stderr.write(`${line}\n`));
  const record = nodeRecord(choice, chosen, env);
  const { runId, path } = await createRunDirectory(out, nameOfTest() ?? chosen.name, plan, record);
  const directory = relative(process.cwd(), path);
  return {
    directory,
    start: (signal, conductor) =>
      runInto(path, chosen, {
        plan,
        clusterOptions: { env },
        signal,
        keepGoing,
        ...(conductor === undefined ? {} : { conductor }),
      }),
    async finish({ history, rest, durationsMs, removed }, played) {
      // The logs of the nodes are whole when nothing is left of them.
      // The caller awaits the removal too, and reports its failure.
      await removed.catch(() => undefined);
      if (played !== plan) await keepPlan(path, played);
      const recorded = { plan: played, history, rest };
      const again = pinsSomething(pinsOf(history))
        ? `replay ${directory}`
        : `test --plan ${join(directory, 'plan.json')}`;
      const { judgement, info } = await judgeAndReport(recorded, {
        runId,
        cluster: chosen.kind,
        node: chosen.name,
        directory,
        durationsMs,
        command: labCommand,
        replay: `${labCommand} ${again}`,
      });
      warnOfSkips(judgement.skipped);
      return new RunHistory(recorded, judgement, info);
    },
  };
}

const warned = new Set<string>();

/** A green test shows no message, so skips go to standard error: each once per test file. */
function warnOfSkips(skipped: RunHistory['skipped']): void {
  for (const line of skipLines(skipped)) {
    if (!warned.has(line)) process.stderr.write(`raft-lab: ${line}\n`);
    warned.add(line);
  }
}

const nameCharactersMax = 60;

/** The test that runs now, in letters that a folder's name can hold. */
function nameOfTest(): string | undefined {
  const { currentTestName = '' } = expect.getState();
  const name = currentTestName
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, nameCharactersMax)
    .replaceAll(/^-+|-+$/g, '');
  return name === '' ? undefined : name;
}
