/** Runs a checkpoint: its API checks, its test cases and its plan, up to the first that does not pass. */
import { dirname, join, parse } from 'node:path';
import { listed } from '../../check/format.ts';
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import { catalogue } from '../../conformance/api/catalogue.ts';
import { nodesStart } from '../../conformance/api/doctor.ts';
import type { Feature } from '../../formats/history/features.ts';
import { apiStage } from '../../stages/api-stage.ts';
import { inconclusiveStage, outcomeOf, type CheckResult, type StageResult } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { isStarter } from '../../stages/verify.ts';
import { startDrill } from '../drill/drill.ts';
import { runPart } from '../drill/rubric-stages.ts';
import { defaultRubric, readRubricPlan } from '../rubric/read-rubric.ts';
import type { Part } from '../rubric/rubric.ts';
import { checkpointCases, type CheckpointResult } from './checkpoint-cases.ts';
import type { Step } from './steps.ts';

export type Checkpoint = Pick<Step, 'api' | 'cases' | 'plan' | 'judgedBy' | 'needs'>;
export type RunCheckpoint = (context: StageContext, checkpoint: Checkpoint) => Promise<CheckpointResult>;

export function stopsStudent(result: StageResult): boolean {
  return outcomeOf(result) === 'failed' || outcomeOf(result) === 'inconclusive';
}

export function checkpointRunner(node: BuiltNode): RunCheckpoint {
  const drill = startDrill(node);
  let features: readonly Feature[] | undefined;

  async function checkApi(context: StageContext, api: Step['api']): Promise<StageResult> {
    const selected = catalogue.filter((check) => check === nodesStart || api.includes(check));
    const stage = await apiStage(node, context, { checks: selected, isCoursework: true });
    ({ features } = stage.evidence);
    // A node that merely starts has passed nothing of the step.
    const checks = stage.checks.filter(
      ({ name, outcome }) => name !== nodesStart.name || outcome !== 'passed',
    );
    return withoutWholeStage({ ...stage, checks });
  }

  async function* stagesOf(
    outer: StageContext,
    { api, cases, plan, judgedBy, needs }: Checkpoint,
  ): AsyncGenerator<CheckpointResult> {
    if (features === undefined && (needs.length > 0 || api.length === 0))
      yield checkApi({ ...outer, onProgress: undefined }, []);
    const missing = needs.filter((feature) => features?.includes(feature) !== true);
    if (missing.length > 0) yield notStarted(missing);
    if (api.length > 0) yield checkApi(outer, api);
    const context = isStarter(node.spec) ? { ...outer, starter: { features: features ?? [] } } : outer;
    if (cases.length > 0 && features?.includes('rpc') !== true) yield notStarted(['rpc']);
    if (cases.length > 0) yield withoutWholeStage(await checkpointCases(node, context, cases));
    if (plan === undefined) return;
    const part = await partOf(plan, judgedBy);
    yield runPart(context, part, { node, drill, rubric: { parts: [part] }, isSelected: false });
  }

  return async (context, checkpoint) => {
    const checks: CheckResult[] = [];
    for await (const result of stagesOf(context, checkpoint)) {
      checks.push(
        ...result.checks.map((check) =>
          check.outcome === 'skipped' ? { ...check, isRequired: false } : check,
        ),
      );
      if (stopsStudent(result)) return { ...result, checks, blocks: false };
    }
    return { checks, summary: '', evidence: undefined };
  };
}

function notStarted(missing: readonly Feature[]): CheckpointResult {
  const names = listed(missing.map((feature) => `"${feature}"`));
  const reason = `This step is not started. To start it, add ${names} to the features that your node lists.`;
  const stage = inconclusiveStage('features', 'node', reason);
  return { ...stage, screen: { ...stage.screen, verdict: 'unfinished' }, lacks: 'feature' };
}

/** Removes the counts, the general advice, and the replay with `doctor` or `rules`, which expect a complete node. */
function withoutWholeStage(result: CheckpointResult): CheckpointResult {
  const { screen } = result;
  if (screen === undefined) return result;
  return {
    ...result,
    screen: {
      ...screen,
      counts: [],
      facts: (screen.facts ?? []).filter(([label]) => label !== 'hint' && label !== 'next'),
      links: screen.links.filter(([label]) => label !== 'replay'),
    },
  };
}

async function partOf(file: string, judgedBy: readonly string[]): Promise<Part> {
  const plan = await readRubricPlan(join(dirname(defaultRubric), file));
  const about = { says: 'a cluster under faults', needs: [] };
  const item = { ...about, kind: 'plan', name: parse(file).name, points: 1, plan, seeds: [1] } as const;
  return { ...about, name: 'step', judgedBy, items: [item] };
}
