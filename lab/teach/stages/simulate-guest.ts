import { isStarter } from '../../cluster/node-spec.ts';
import type { Simulator } from '../../sim/simulator/simulator.ts';
import { localHost } from '../../sim/stages/local-host.ts';
import type { Simulate } from '../../stages/testbed/node-kind.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { withoutSearch } from '../../stages/testbed/host.ts';
import { loadGuest } from '../sim/guest/load-guest.ts';
import { guestSimulator } from '../sim/simulator/guest-simulator.ts';

/** Loads a node that implements `docs/reference/simulation-protocol.md`, such as a starter. */
export const simulateGuest: Simulate<Simulator> = async (spec, _, built) => {
  const guest = await loadGuest(await built());
  if (guest === undefined)
    return withoutSearch('a node in containers, or with an adapter, does not run in virtual time');
  const simulator = guestSimulator(guest.program, { isStarter: isStarter(spec) });
  return (node) => localHost(node, simulator, siblingModule(import.meta.url, 'search-worker'));
};
