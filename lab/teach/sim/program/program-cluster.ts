/** A student's Raft as the program of a simulated cluster. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { NodeId } from '../../../formats/history/history.ts';
import { clerksId } from '../../../sim/clocked/clerks/clerk-call.ts';
import { guestLimits } from '../../../sim/cluster/limits.ts';
import type { Place } from '../../../sim/clocked/clocked-cluster.ts';
import { SimCluster, type SimClusterOptions } from '../../../sim/cluster/sim-cluster.ts';
import type { CreateProgram, SimProgram } from '../../../sim/cluster/sim-program.ts';
import type { SimulatedConditions } from '../../../sim/world/conditions.ts';
import { fixedOrder, randomOrder, type InputOrder } from '../../../sim/world/input-queue.ts';
import type { Skip } from '../../../support/check-outcome.ts';
import { GoIncarnation } from '../go/go-incarnation.ts';
import type { GoProgram } from '../go/go-program.ts';
import { GuestIncarnation } from '../guest/guest-incarnation.ts';
import { isGuest, type GuestProgram } from '../guest/guest.ts';
import { ProgramMachine } from '../machine/program-machine.ts';
import type { SimulatedProgram } from './simulated-program.ts';

/** Which of the seed's stalls happen: all, none, or those with these IDs. */
export type StallChoice = 'all' | 'none' | readonly string[];

interface ProgramClusterOptions extends Omit<SimClusterOptions, 'blocks' | 'limits' | 'clocks'> {
  readonly program: SimulatedProgram;
  /** Defaults to all. They happen only while the cluster's faults are not frozen, which they are at first. */
  readonly stalls?: StallChoice | undefined;
  /** Whether a guest reports its state, for the playground. */
  readonly inspects?: boolean;
}

const withStalls: Skip = {
  reason: 'the simulator stalled goroutines or lost messages, so a correct node can be slow or resend data',
  remedy: 'Run "raft-lab test --course" to check this.',
};

const withLosses: Skip = {
  reason: 'the simulator lost or reordered messages, so a correct node can be slow or resend data',
  remedy: 'Run "raft-lab test" to check this.',
};

const withCalls = { transport: 'calls', usesRpc: true } as const;

export function programCluster({
  program,
  stalls = 'all',
  inspects,
  ...options
}: ProgramClusterOptions): SimCluster {
  return isGuest(program)
    ? new SimCluster(guestNodes(program, inspects), { ...options, limits: guestLimits })
    : new SimCluster(goNodes(program, stalls), { ...options, blocks: program.blocks.length });
}

export function guestNodes(program: GuestProgram, inspects = false): CreateProgram {
  return ({ seed, nodes, conditions }): SimProgram => {
    // An order applies from a node's next start.
    const orders = new Map<NodeId, InputOrder | undefined>();
    if (conditions.shufflesInputs === true)
      for (const id of nodes) orders.set(id, randomOrder(seededRandom(forkSeed(seed, `inputs ${id}`))));
    return {
      ...withCalls,
      timingSkipped: isLossy(conditions) ? withLosses : undefined,
      orderInputs: (kinds) => {
        for (const id of nodes) orders.set(id, kinds && fixedOrder(kinds));
      },
      install: (node) =>
        new ProgramMachine(
          node,
          (host) => new GuestIncarnation(program, host, { order: orders.get(node.id), inspects }),
        ),
    };
  };
}

/** @param placeOf returns what a site stands for in a line `stall`, or undefined if no line can hold it */
export function goNodes(
  program: GoProgram,
  stalls: StallChoice,
  placeOf = (site: Place): Place | undefined => site,
): CreateProgram {
  const allowed = new Set(typeof stalls === 'string' ? [] : stalls);
  const allows = (id: string): boolean => stalls === 'all' || allowed.has(id);
  const api = program.service?.api;
  return ({ conditions }): SimProgram => ({
    ...withCalls,
    ...(api === undefined ? { reportsCommands: true } : { api, extraNodes: [clerksId] }),
    hasGoroutines: true,
    timingSkipped: isLossy(conditions) || stalls !== 'none' ? withStalls : undefined,
    install(node) {
      const holds = (site: Place): boolean => {
        const place = placeOf(site);
        return place !== undefined && node.holds?.(place) === true;
      };
      return new ProgramMachine(node, (host) => new GoIncarnation(program, host, { allows, holds }));
    },
  });
}

function isLossy({ network }: SimulatedConditions): boolean {
  return network.lost + network.reordered > 0;
}
