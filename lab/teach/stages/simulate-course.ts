import type { Simulator } from '../../sim/simulator/simulator.ts';
import { localHost } from '../../sim/stages/local-host.ts';
import type { Simulate } from '../../stages/testbed/node-kind.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { CannotSimulate } from '../raftgo/not-simulated.ts';
import { buildForSimulator } from '../sim/go/build-for-simulator.ts';
import { goSimulator } from '../sim/simulator/go-simulator.ts';

/** Builds a raft.go as WebAssembly. */
export const simulateCourse: Simulate<Simulator> = async (spec, { signal, logLine }) => {
  const { program, env } = spec;
  if (program.kind !== 'course') throw new TypeError('this is not course code');
  const onProgress = (text: string): void => logLine?.(text, 'progress');
  const course = await buildForSimulator(
    { course: program.folder, hint: program.hint, env },
    { signal, onProgress },
  );
  if ('reason' in course) return { ...course, error: new CannotSimulate(program.folder, course) };
  const simulator = goSimulator(course.program, { spec, folder: course.folder, fieldMap: course.fieldMap });
  return (node) => localHost(node, simulator, siblingModule(import.meta.url, 'search-worker'));
};
