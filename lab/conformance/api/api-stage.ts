/** The stage `api`: single requests that check the node contract. */
import { guaranteesOfSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { catalogue, checksOfSystems } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { isNewFailure } from '../../stages/checks/check-kind.ts';
import { reportChecks } from '../../stages/checks/report-checks.ts';
import { encodingNotes } from './encoding-note.ts';
import { apiFormat, ranApiChecks } from './report-api.ts';
import { apiKind } from './shared-cluster.ts';
import type { ApiEvidence, ApiOptions, ApiSimulator } from './examination.ts';
import type { StageResult } from '../../stages/result.ts';
import type { Purpose } from '../../stages/selection/selected-plan.ts';
import { expectedFlag, interrupted, type StageContext } from '../../stages/stage.ts';
import { requireHost, verifyCommand, type Testbed } from '../../stages/testbed/testbed.ts';
import { nodesStart } from './checks/start.ts';

export function applicableChecks(spec: NodeSpec): readonly ApiCheck[] {
  return guaranteesOfSpec(spec).usesLabProtocols ? catalogue : checksOfSystems;
}

/** Without `checks`, runs all that apply to the node. The reports are in `<out>/api`. */
export async function apiStage(
  testbed: Testbed<ApiSimulator>,
  context: StageContext,
  options: Partial<ApiOptions> & Purpose = {},
): Promise<StageResult<ApiEvidence>> {
  const { node } = testbed;
  const { checks = applicableChecks(node.spec) } = options;
  const beganMs = performance.now();
  const evidence = await runOnHost(testbed, context, { ...options, checks });
  const ms = performance.now() - beganMs;
  const { results, output } = evidence;
  const failure = results.find((result) => isNewFailure(apiKind, context.expected, result));
  if (context.signal.aborted && failure === undefined) throw interrupted('before all API checks had run');
  const tests = selectingFlag(node.spec, checks);
  const files = testbed.isInMemory === true ? undefined : await import('./api-files.ts');
  const replay =
    failure === undefined
      ? verifyCommand(testbed, tests, ...expectedFlag(context))
      : await files?.saveApiReproducer(node, context, tests);
  const ran = ranApiChecks(results, { ...options, output, replay, notes: encodingNotes(node.spec) });
  const place = { stage: 'api', folder: `${context.out}/api`, format: apiFormat, ms };
  const stage = await reportChecks(testbed, context, { ...ran, selected: checks.length }, place);
  return { ...stage, recording: failure?.outcome === 'failed' ? failure.recording : undefined, evidence };
}

/** Runs the check that the nodes start, and then `selected`. A node that merely starts has passed nothing. */
export async function selectedApiStage(
  testbed: Testbed<ApiSimulator>,
  context: StageContext,
  selected: readonly ApiCheck[],
  options: Omit<ApiOptions, 'checks'> & Purpose,
): Promise<StageResult<ApiEvidence>> {
  const result = await apiStage(testbed, context, {
    ...options,
    checks: [...new Set([nodesStart, ...selected])],
  });
  const checks = result.checks.filter(
    ({ name, outcome }) => outcome !== 'passed' || selected.some((check) => check.name === name),
  );
  return { ...result, checks };
}

async function runOnHost(
  testbed: Testbed<ApiSimulator>,
  context: StageContext,
  options: ApiOptions & Purpose,
): Promise<ApiEvidence> {
  const host = requireHost(testbed, { ...options, kind: 'api' });
  if (host.clock === 'real')
    return (await import('./cluster-fixture.ts')).runOnRealNodes(host.node, context, options);
  if (host.simulator.examine === undefined) throw new TypeError('this node has no API in virtual time');
  const { logs, ...evidence } = await host.simulator.examine(options.checks, context.signal);
  if (testbed.isInMemory === true) return { ...evidence, output: { logs } };
  return { ...evidence, output: await (await import('./api-files.ts')).saveApiLogs(context, logs) };
}

/** A check may depend on the requests of earlier ones, so a replay runs the same checks. */
function selectingFlag(spec: NodeSpec, selected: readonly ApiCheck[]): string {
  const others = applicableChecks(spec).filter((check) => !selected.includes(check));
  const names = selected.map(({ name, section }) =>
    others.some((other) => other.section === section) ? name : section,
  );
  return others.length === 0 ? '--stage api' : `--only ${[...new Set(names)].join()}`;
}
