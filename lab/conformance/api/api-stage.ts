/** The stage `api`: single requests that check the node contract. */
import { guaranteesOfSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { catalogue, checksOfSystems } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { isNewFailure } from '../../stages/checks/check-kind.ts';
import { apiKind } from './shared-cluster.ts';
import { showsFailure } from '../../results/report/failure-screen.ts';
import { apiResult } from './api-result.ts';
import type { ApiEvidence, ApiOptions, ApiSimulator } from './examination.ts';
import { asRequired, type StageResult } from '../../stages/result.ts';
import type { Purpose } from '../../stages/selection/selected-plan.ts';
import { expectedFlag, interrupted, withNode, type StageContext } from '../../stages/stage.ts';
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
  const files = testbed.isInMemory === true ? undefined : await import('./api-files.ts');
  const evidence = await examine(testbed, context, { ...options, checks });
  const { findings, output } = evidence;
  const { expected, signal } = context;
  if (signal.aborted && !findings.some((finding) => isNewFailure(apiKind, expected, finding)))
    throw interrupted('before all API checks had run');
  const tests = selectingFlag(node.spec, checks);
  const command = verifyCommand(testbed, tests, ...expectedFlag(context));
  const { screen, ...rest } = apiResult(node, findings, output, { ...options, command, expected });
  const hasFailed = screen !== undefined && showsFailure(screen);
  const replay = hasFailed ? await files?.saveApiReproducer(node, context, tests) : screen?.replay;
  const result = { ...rest, screen: screen && withNode({ ...screen, replay }, node), evidence };
  const report = await files?.saveApi(node, context, {
    ...asRequired(result),
    name: 'api',
    ms: performance.now() - beganMs,
  });
  return { ...result, screen: result.screen && { ...result.screen, report } };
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

async function examine(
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
