/** A student's key-value service in virtual time, as WebAssembly. */
import type { ClockedSimulator, NoControl } from '../../../sim/simulator/simulator.ts';
import type { GoProgram } from '../go/go-program.ts';
import { goNodes } from '../program/program-cluster.ts';
import { raftStateBytesMax } from '../../../sim/clocked/clerks/clerks.ts';
import { simulateScenario } from '../../../sim/cluster/separate-clocks.ts';
import { toolchainOf } from './go-simulator.ts';
import type { Place } from '../../../sim/clocked/clocked-cluster.ts';
import type { SourceLine } from '../../../formats/recording/recording.ts';
import type { Topic } from '../../../scenario/topics.ts';
import { deliversAtStart } from '../../raftgo/lab-raft.ts';
import { firstErrors } from '../../raftgo/not-simulated.ts';
import { suitableControl } from '../../../sim/counterexamples/layer.ts';

/** How many errors of the build on the lab's Raft a report quotes. */
const errorsMax = 3;

/** @param loadOnLabRaft is called at most once, after the first harm. A string holds the errors of the build. */
export function serviceSimulator(
  program: GoProgram,
  loadOnLabRaft?: () => Promise<GoProgram | string>,
): ClockedSimulator {
  const { service, sources } = program;
  if (service === undefined) throw new TypeError('this module has no service');
  const isRaftCode = ({ file }: Pick<SourceLine, 'file'>): boolean => file.startsWith(`${service.raft}/`);
  // Of the Raft's places, only its sends stall, and they stand for applyCh. So a line means the same on another Raft.
  const places = new Map<Place, Place>();
  for (const site of program.sites)
    if (!isRaftCode(site)) places.set(site, site);
    else if (site.kind === 'send') places.set(site, { ...site, kind: 'applyCh' });
  let loaded: Promise<GoProgram | string> | undefined;
  const controls = new Map<Topic, Promise<ClockedSimulator | NoControl>>();
  const simulator: ClockedSimulator = {
    sources,
    isRaftCode,
    toolchain: toolchainOf(program),
    onLabRaft(topic) {
      loaded ??= loadOnLabRaft?.() ?? Promise.resolve('');
      const control = controls.get(topic) ?? loaded.then((other) => controlOf(simulator, other, topic));
      controls.set(topic, control);
      return control;
    },
    async runClocked(scenario, options) {
      const env = {
        ...program.env,
        RAFT_LAB_STATE_BYTES: String(scenario.compactEvery === undefined ? -1 : raftStateBytesMax),
      };
      const nodes = goNodes({ ...program, env }, 'none', (site) => places.get(site));
      const run = await simulateScenario(nodes, scenario, options);
      const { harm, trace } = run;
      const frames = harm?.kind === 'crash' ? (trace.crashes[0]?.stack?.frames ?? []) : [];
      const isInRaft = harm?.kind === 'two-leaders' || (frames.length > 0 && frames.every(isRaftCode));
      return harm === undefined ? run : { ...run, harm: { ...harm, isInRaft } };
    },
  };
  return simulator;
}

async function controlOf(
  own: ClockedSimulator,
  built: GoProgram | string,
  topic: Topic,
): Promise<ClockedSimulator | NoControl> {
  if (typeof built === 'string')
    return { reason: `the service does not build on the lab's Raft${firstErrors(built, errorsMax)}` };
  if (built.service === undefined)
    return { reason: `on the lab's Raft, ${built.failedStart?.reason ?? 'the code does not start'}` };
  const delivering = serviceSimulator({ ...built, env: { ...built.env, [deliversAtStart]: '1' } });
  return suitableControl(own, { plain: serviceSimulator(built), delivering }, topic);
}
