/**
 * Measures how reliable the ready-made scenarios are with real processes. Each scenario runs 20 times against its
 * mutant and 20 times against the reference node. Every second round has a busy loop beside it. Each result is
 * appended to a file, so an interrupted benchmark resumes where it stopped.
 *
 *     node --conditions=raft-lab:source bench/detection/scenarios.ts [OPTIONS]
 *
 *     --out DIR      where the results and the runs are stored
 *     --only NAMES   the scenarios, separated by commas
 *     --rounds N     the number of runs of each scenario and node
 *     --seconds N    starts no further run after this time
 */
import { spawn } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runScenario, scenarios, type Scenario, type ScenarioResult } from '../../lab/testkit/index.ts';
import { median } from '../support/session.ts';

const secondsMax = 10;
/** The busy loop ends by itself after this time, even if the benchmark is killed. */
const busyMsMax = 60_000;

const { values: options } = parseArgs({
  options: {
    out: { type: 'string', default: 'store/scenarios' },
    only: { type: 'string' },
    rounds: { type: 'string', default: '20' },
    seconds: { type: 'string', default: 'Infinity' },
  },
});

interface Job {
  readonly scenario: string;
  readonly node: 'mutant' | 'reference';
  readonly round: number;
}

interface Result extends Job {
  readonly outcome: ScenarioResult['outcome'];
  /** From before the cluster's start until its removal, including the checks and the reports. */
  readonly seconds: number;
  readonly loadAverage: number;
}

async function measure(scenario: Scenario, job: Job): Promise<Result> {
  const { catches } = scenario;
  const loop = `for (const end = Date.now() + ${busyMsMax}; Date.now() < end; );`;
  const busy = job.round % 2 === 1 ? spawn(process.execPath, ['-e', loop], { stdio: 'ignore' }) : undefined;
  try {
    const beganMs = performance.now();
    const { outcome, history } = await runScenario(scenario, {
      cluster: 'process',
      out: options.out,
      ...(job.node === 'mutant' && catches !== undefined && { mutant: catches }),
    });
    const seconds = Math.round(performance.now() - beganMs) / 1_000;
    // Only runs with an unexpected outcome are kept for inspection.
    if (history !== undefined && outcome === expectedOf(job)) rmSync(history.directory, { recursive: true });
    return { ...job, outcome, seconds, loadAverage: loadavg()[0] ?? NaN };
  } finally {
    busy?.kill();
  }
}

function expectedOf({ node }: Job): ScenarioResult['outcome'] {
  return node === 'mutant' ? 'failed' : 'passed';
}

const file = join(options.out, 'results.jsonl');
mkdirSync(options.out, { recursive: true });
appendFileSync(file, '');
const results = readFileSync(file, 'utf8')
  .split('\n')
  .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Result]));
const selected = Object.values(scenarios).filter(
  ({ name }) => options.only?.split(',').includes(name) ?? true,
);
const resultsOf = (scenario: string, node: Job['node']): Result[] =>
  results.filter((result) => result.scenario === scenario && result.node === node);
const nodes = ['mutant', 'reference'] as const;

for (let round = 0; round < Number(options.rounds); round += 1)
  for (const scenario of selected)
    for (const node of nodes) {
      const isDone = resultsOf(scenario.name, node).some((result) => result.round === round);
      if (isDone || performance.now() > Number(options.seconds) * 1_000) continue;
      const result = await measure(scenario, { scenario: scenario.name, node, round });
      results.push(result);
      appendFileSync(file, `${JSON.stringify(result)}\n`);
    }

const rows = selected.flatMap(({ name }) =>
  nodes.map((node) => {
    const runs = resultsOf(name, node);
    const seconds = runs.map((run) => run.seconds);
    return {
      scenario: name,
      node,
      runs: runs.length,
      'as expected': runs.filter((run) => run.outcome === expectedOf(run)).length,
      'median s': Number(median(seconds).toFixed(1)),
      'max s': Number(Math.max(...seconds).toFixed(1)),
      [`over ${secondsMax} s`]: seconds.filter((each) => each > secondsMax).length,
      'median load': Number(median(runs.map((run) => run.loadAverage)).toFixed(1)),
    };
  }),
);
console.table(rows);
if (results.some((result) => result.outcome !== expectedOf(result) || result.seconds > secondsMax))
  process.exitCode = 1;
