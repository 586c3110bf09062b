/** The functions that the testkit exports, each with its parameters. */
import * as z from 'zod';
import { stageNames } from '../stages/stage-names.ts';
import { anyMs, matching, text } from './argument-schemas.ts';
import * as assertions from './assertions.ts';
import type { Signature } from './check-arguments.ts';
import { guard } from './guard.ts';
import { ConformanceResults, ReproducerResult } from './case-results.ts';
import type * as reproducers from './replay-reproducer.ts';
import type * as cases from './run-conformance-tests.ts';
import { RunHistory } from './run-history.ts';
import { runPlan as plan } from './run-plan.ts';
import { runScenario as scripted, ScenarioResult } from './run-scenario.ts';
import { runWorkload as workload } from './run-workload.ts';
import { nodeSettings, scenario, specialFields, workloadSettings } from './settings-schemas.ts';
import { startCluster as start } from './start-cluster.ts';
import { TestCluster } from './test-cluster.ts';
import { verify as allStages, VerifyResult } from './verify.ts';

const settings = nodeSettings(specialFields);
const exampleSettings = "{ command: './my-node' }";

export const startCluster = guard('startCluster', start, {
  parameters: { settings },
  ignores: ['rate', 'workload', 'only', 'thorough'],
  example: "{ nodes: 3, command: './my-node' }",
});

export const runWorkload = guard('runWorkload', workload, {
  parameters: {
    cluster: matching('the result of startCluster', (value) => value instanceof TestCluster),
    settings: workloadSettings,
  },
  example: 'cluster, { durationMs: 5_000 }',
});

export const runScenario = guard('runScenario', scripted, {
  parameters: { scenario, settings },
  ignores: ['rate', 'workload', 'only', 'thorough'],
  example: `scenarios.isolatedLeader, ${exampleSettings}`,
});

export const runPlan = guard('runPlan', plan, {
  parameters: { file: text, settings },
  ignores: ['only', 'thorough'],
  example: `'plan.yaml', ${exampleSettings}`,
});

const conformance: typeof cases.runConformanceTests = async (...args) =>
  (await import('./run-conformance-tests.ts')).runConformanceTests(...args);

export const runConformanceTests = guard('runConformanceTests', conformance, {
  parameters: { settings },
  ignores: ['rate', 'workload'],
  example: "{ command: './my-node', only: '5.4' }",
});

const replay: typeof reproducers.replayReproducer = async (...args) =>
  (await import('./replay-reproducer.ts')).replayReproducer(...args);

export const replayReproducer = guard('replayReproducer', replay, {
  parameters: { file: text, settings },
  ignores: ['rate', 'workload', 'only', 'thorough'],
  example: `'bug.json', ${exampleSettings}`,
});

const stages = z.preprocess((value) => [value].flat(), z.array(z.enum(stageNames)).min(1));

export const verify = guard('verify', allStages, {
  parameters: {
    settings: nodeSettings({
      thorough: specialFields.thorough,
      stage: stages,
      part: text,
      searchMs: z.number().min(0),
    }),
  },
  example: "{ folder: 'my-raft', stage: 'api' }",
});

export const history = matching(
  'the result of cluster.history(), runWorkload or runPlan',
  (value) => value instanceof RunHistory,
);
const ofHistory: Signature = { parameters: { history }, example: 'await cluster.history()', isSync: true };

export const assertLinearizable = guard('assertLinearizable', assertions.assertLinearizable, ofHistory);

export const assertOneLeaderPerTerm = guard(
  'assertOneLeaderPerTerm',
  assertions.assertOneLeaderPerTerm,
  ofHistory,
);

export const assertRecoversWithin = guard('assertRecoversWithin', assertions.assertRecoversWithin, {
  parameters: { history, ms: anyMs },
  example: 'await cluster.history(), 3_000',
  isSync: true,
});

export const assertPassed = guard('assertPassed', assertions.assertPassed, {
  parameters: {
    result: matching('the result of verify, runScenario, runConformanceTests or replayReproducer', (value) =>
      [VerifyResult, ScenarioResult, ConformanceResults, ReproducerResult].some(
        (kind) => value instanceof kind,
      ),
    ),
  },
  example: `await runScenario(scenarios.isolatedLeader, ${exampleSettings})`,
  isSync: true,
});
