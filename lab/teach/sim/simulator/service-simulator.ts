/** A student's key-value service in virtual time, as WebAssembly. */
import type { ClockedProgram } from '../../../sim/clocked/clocked-process.ts';
import type { ClockedSimulator } from '../../../sim/simulator/simulator.ts';
import type { GoProgram } from '../go/go-program.ts';
import { ProgramNode } from '../program/program-node.ts';
import { raftStateBytesMax } from '../../../sim/clocked/clerks/clerks.ts';
import { runClocked } from '../../../sim/clocked/run-clocked.ts';
import { toolchainOf } from './go-simulator.ts';
import type { Place } from '../../../sim/incarnation/program-context.ts';
import type { SourceLine } from '../../../formats/recording/recording.ts';

/** @param loadOnLabRaft is called at most once, after the first harm */
export function serviceSimulator(
  program: GoProgram,
  loadOnLabRaft?: () => Promise<GoProgram | undefined>,
): ClockedSimulator {
  const { service, sources = [] } = program;
  if (service === undefined) throw new TypeError('this module has no service');
  const isRaftCode = ({ file }: SourceLine): boolean => file.startsWith(`${service.raft}/`);
  // Of the Raft's places, only its sends stall, and they stand for applyCh. So a line means the same on another Raft.
  const places = new Map<Place, Place>();
  for (const site of program.sites)
    if (!isRaftCode(site)) places.set(site, site);
    else if (site.kind === 'send') places.set(site, { ...site, kind: 'applyCh' });
  let control: Promise<ClockedSimulator | undefined> | undefined;
  return {
    sources,
    toolchain: toolchainOf(program),
    onLabRaft: async () =>
      (control ??= loadOnLabRaft?.().then((other) =>
        other?.startsAlone === true ? serviceSimulator(other) : undefined,
      )),
    async runClocked(scenario, options) {
      const env = {
        ...program.env,
        RAFT_LAB_STATE_BYTES: String(scenario.compactEvery === undefined ? -1 : raftStateBytesMax),
      };
      const createProcess: ClockedProgram['createProcess'] = (id, context, events) => {
        const holds = (site: Place): boolean => {
          const place = places.get(site);
          return place !== undefined && context.holds?.(place) === true;
        };
        return new ProgramNode(id, { ...program, env }, { ...context, holds }, events);
      };
      const run = await runClocked(
        { createProcess, api: service.api, hasGoroutines: true },
        scenario,
        options,
      );
      const { harm, trace } = run;
      const frames = harm?.kind === 'crash' ? (trace.crashes[0]?.stack?.frames ?? []) : [];
      const isInRaft = harm?.kind === 'two-leaders' || (frames.length > 0 && frames.every(isRaftCode));
      return harm === undefined ? run : { ...run, harm: { ...harm, isInRaft } };
    },
  };
}
