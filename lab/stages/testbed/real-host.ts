/** The host that runs a node in processes or containers, in real time. */
import { adapterFor, withoutPeerProtocol } from '../../adapters/load-adapter.ts';
import { protocolNames } from '../../adapters/protocols/known-protocols.ts';
import { commandFor } from '../../cluster/node-spec.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describePosition } from '../../run/describe-position.ts';
import { Progress } from '../../run/progress.ts';
import { usage } from '../../support/lab-error.ts';
import { clusterStage, withReproducer } from '../cluster-stage.ts';
import type { NoFakePeers } from '../evidence.ts';
import { countOf, outcomeOf, type StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { clusterSearcher } from '../search/cluster-search.ts';
import type { SelectedPlan } from '../selection/selection.ts';
import { interrupted, readyTimeoutMs, toleratingCleanup, type StageContext } from '../stage.ts';
import { examineCluster } from './examine-cluster.ts';
import type { Host } from './host.ts';

export const searchRemedy = 'To search on real clusters, add --for 5m.';

export function realHost(node: BuiltNode): Host {
  return {
    clock: 'real',
    whyNot: (test) =>
      test.kind === 'search' && test.isOptional === true
        ? { reason: 'a search on real clusters takes minutes', remedy: searchRemedy }
        : undefined,
    examine: (context, options) => examineCluster(node, context, options),
    testCases: (context, cases, starter) =>
      testNode(toleratingCleanup(node, context), {
        ...context,
        cases,
        starter,
        readyTimeoutMs: readyTimeoutMs(context),
      }),
    runPlan: (...args) => runPlan(node, ...args),
    openSearch: (context, search) => clusterSearcher(node, context, search),
  };
}

async function runPlan(
  node: BuiltNode,
  context: StageContext,
  selected: SelectedPlan,
  file?: string,
): Promise<StageResult<CheckedRun>> {
  const plan = selected.realPlan ?? selected.plan;
  const progress = new Progress();
  let position = '';
  const checked = await clusterStage(node, context, {
    ...selected,
    plan,
    onEvent(event) {
      progress.see(event);
      if (event.process === 'nemesis' || event.f === 'phase') position = describePosition(plan, progress);
      context.onProgress?.(`${position} (${countOf(progress.counts.ok, 'operation')})`);
    },
  });
  if (outcomeOf(checked) !== 'failed' && context.signal.aborted) throw interrupted('during a run');
  return file === undefined ? checked : withReproducer(node, context, checked, { file });
}

export async function whyNoFakePeers({ spec, unmapped }: BuiltNode): Promise<NoFakePeers | undefined> {
  if (unmapped !== undefined)
    return {
      reason: 'the lab cannot tell what the fields of your RPC messages mean',
      remedy: `Describe them in a file for --hint. To see which fields are unclear: ${commandFor('verify', spec, '--only one-vote')}`,
      error: usage(`${unmapped}\n`),
    };
  if (spec.program.kind === 'compose') {
    const reason = 'a service of a Compose file cannot run among fake peers';
    const remedy = `If the lab knows their peer protocol (${protocolNames.join(', ')}), use --image with an adapter that names it.`;
    return { reason, remedy, error: usage(`These tests cannot run, because ${reason}. ${remedy}`) };
  }
  if (spec.adapter === undefined || (await adapterFor(spec.adapter)).wire !== undefined) return undefined;
  return {
    reason: 'the adapter names no peer protocol',
    remedy: `If the nodes use one that the lab knows (${protocolNames.join(', ')}), name it in the field "wire" (docs/adapter.md). Other stores cannot have these tests.`,
    error: withoutPeerProtocol(spec.adapter),
  };
}
