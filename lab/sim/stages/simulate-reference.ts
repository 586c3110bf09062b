import { withoutSearch } from '../../stages/testbed/host.ts';
import type { Simulate } from '../../stages/testbed/node-kind.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { referenceSimulator } from '../simulator/reference-simulator.ts';
import type { Simulator } from '../simulator/simulator.ts';
import { localHost } from './local-host.ts';

const worker = siblingModule(import.meta.url, 'reference-worker');

export const simulateReference: Simulate<Simulator> = async (spec, _, built) => {
  const { program } = spec.program.kind === 'project' ? await built() : spec;
  if (program.kind !== 'reference') throw new TypeError('this is not the reference node');
  if (Object.keys(spec.env).length > 0)
    return withoutSearch('the simulated reference node has no environment variables');
  const simulator = referenceSimulator(program);
  return (node) => localHost(node, simulator, worker);
};
