/** The stage `api`: single requests that check the node contract. */
import { guaranteesOfSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { catalogue, checksOfSystems } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { isExpectedFinding } from './expected-findings.ts';
import { withNodeOutput, type NodeOutput } from '../../results/report/node-output.ts';
import { apiResult } from './api-result.ts';
import type { ApiEvidence } from '../stages/evidence.ts';
import { describeOverload } from '../../stages/overload.ts';
import { asRequired, inconclusiveStage, type StageResult } from '../../stages/result.ts';
import type { Purpose } from '../../teach/stages/selection.ts';
import { expectedFlag, interrupted, withNode, type StageContext } from '../../stages/stage.ts';
import type { ApiOptions } from '../../stages/testbed/host.ts';
import { requireHost, type Testbed } from '../../stages/testbed/testbed.ts';

export function applicableChecks(spec: NodeSpec): readonly ApiCheck[] {
  return guaranteesOfSpec(spec).usesLabProtocols ? catalogue : checksOfSystems;
}

/** Without `checks`, runs all that apply to the node. The reports are in `<out>/api`. */
export async function apiStage(
  testbed: Testbed,
  context: StageContext,
  options: Partial<ApiOptions> & Purpose = {},
): Promise<StageResult<ApiEvidence>> {
  const { node, store } = testbed;
  const { checks = applicableChecks(node.spec) } = options;
  const beganMs = performance.now();
  const host = requireHost(testbed, { ...options, kind: 'api' });
  const { wasOverloaded, ...evidence } = await host.examine(context, { ...options, checks });
  const { findings, output } = evidence;
  const { expected, signal } = context;
  if (
    signal.aborted &&
    findings.every((finding) => finding.outcome !== 'failed' || isExpectedFinding(expected, finding))
  )
    throw interrupted('before all API checks had run');
  const command = store.verifyCommand([selectingFlag(node.spec, checks), ...expectedFlag(context)].join(' '));
  const { screen, ...rest } = wasOverloaded
    ? overloaded(output)
    : apiResult(node, findings, output, { ...options, command, expected });
  const result = { ...rest, screen: screen && withNode(screen, node), evidence };
  const report = await store.saveApi(context, {
    ...asRequired(result),
    name: 'api',
    ms: performance.now() - beganMs,
  });
  return { ...result, screen: result.screen && { ...result.screen, report } };
}

/** A node that raises an exception also runs out of time, so its output is shown here too. */
function overloaded(output: NodeOutput): Omit<StageResult, 'evidence'> {
  const stage = inconclusiveStage('api', 'overload', describeOverload('an API check ran out of time'));
  return { ...stage, screen: withNodeOutput(stage.screen, output) };
}

/** A check may depend on the requests of earlier ones, so a replay runs the same checks. */
function selectingFlag(spec: NodeSpec, selected: readonly ApiCheck[]): string {
  const others = applicableChecks(spec).filter((check) => !selected.includes(check));
  const names = selected.map(({ name, section }) =>
    others.some((other) => other.section === section) ? name : section,
  );
  return others.length === 0 ? '--stage api' : `--only ${[...new Set(names)].join()}`;
}
