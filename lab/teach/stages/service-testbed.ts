/** Builds a student's key-value service for the simulator. */
import { BridgeLimit } from '../../teach/raftgo/bridge-limit.ts';
import { CannotSimulate } from '../../teach/raftgo/not-simulated.ts';
import type { ClockedSimulator } from '../../sim/simulator/simulator.ts';
import { type GoProgram, loadGoProgram } from '../sim/go/go-program.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { type ServiceCourse, serviceRemedy } from '../../teach/raftgo/service-folder.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { compileWasm } from '../../teach/raftgo/build-wasm.ts';
import { onLabRaft } from '../../teach/raftgo/lab-raft.ts';
import { serviceSimulator } from '../sim/simulator/service-simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';

const noHost = { reason: 'a key-value service runs only in scenarios with clerks', remedy: 'Use verify.' };

export function serviceTestbed(spec: NodeSpec, service: ClockedSimulator | Skip): SimTestbed {
  const { program } = spec;
  if (program.kind !== 'course') throw new TypeError('this is not course code');
  const node: TestedNode = { spec, program, kind: 'process' };
  return { node, service, real: noHost, virtual: noHost };
}

export async function buildServiceTestbed(
  spec: NodeSpec,
  course: ServiceCourse,
  signal: AbortSignal,
): Promise<SimTestbed> {
  const build = async (code: ServiceCourse): Promise<GoProgram | Skip> => {
    try {
      const built = await compileWasm(code, { signal });
      if (typeof built === 'string')
        return { reason: `the service does not build for the simulator:\n${built}`, remedy: serviceRemedy };
      const program = loadGoProgram(built, spec.env);
      return program.failedStart ?? program;
    } catch (error) {
      if (error instanceof CannotSimulate) return error.why;
      if (error instanceof BridgeLimit) return { reason: error.reason, remedy: error.remedy };
      throw error;
    }
  };
  const loadOnLabRaft = async (): Promise<GoProgram | string> => {
    const control = await compileWasm(await onLabRaft(course), { signal });
    return typeof control === 'string' ? control : loadGoProgram(control, spec.env);
  };
  const own = await build(course);
  return serviceTestbed(spec, 'reason' in own ? own : serviceSimulator(own, loadOnLabRaft));
}
