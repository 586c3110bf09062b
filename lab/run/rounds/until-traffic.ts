import type { NodeId } from '../../formats/history/history.ts';
import type { Flow } from '../../network/links.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import { between } from '../nemesis/partition.ts';
import type { RunContext } from '../run-context.ts';
import { missed, unconfirmed, type Miss } from './miss.ts';
import { polled, pushed, type WaitScope } from './wait-scope.ts';

/** Performs `wait traffic`. Without the built-in proxy, only the total is known, and no flow is returned. */
export async function untilTraffic(
  context: RunContext,
  scope: WaitScope,
  receivers: readonly NodeId[],
  { nodes, to, bytes = 1, chunks = 1 }: ActionOf<'wait'>,
): Promise<Flow | boolean | Miss> {
  const { cluster } = context;
  const { nextTraffic } = cluster.links;
  if (nextTraffic !== undefined) {
    const flows = between(scope.nodes, receivers).filter((flow) => flow.from !== flow.to);
    if (flows.length === 0) return missed('there is no link between these nodes');
    return pushed(context, scope, (signal) => nextTraffic({ flows, bytes, chunks }, signal));
  }
  if (nodes !== undefined || to !== undefined || chunks > 1)
    return unconfirmed('only the built-in proxy shows single links and chunks; use --cluster process');
  if ((await cluster.peerBytesSent()).size === 0)
    return unconfirmed('this cluster does not count the bytes between nodes');
  const sent = async (): Promise<number> =>
    (await cluster.peerBytesSent()).values().reduce((a, b) => a + b, 0);
  const goal = (await sent()) + bytes;
  return polled(context, scope, async () => (await sent()) >= goal);
}
