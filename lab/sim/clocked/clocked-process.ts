/** What a cluster with separate clocks needs from each kind of simulated node. */
import type { NodeId } from '../../formats/history/history.ts';
import type { ProgramContext } from '../incarnation/program-context.ts';
import type { NodeEvents, ProgramNode } from '../../teach/sim/program/program-node.ts';
import type { Scheduler } from '../world/virtual-time.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';

export interface ClockedProcess
  extends
    Pick<ProgramNode, 'id' | 'state' | 'starts' | 'isUp' | 'start' | 'end' | 'handle' | 'complete' | 'serve'>,
    Partial<Pick<ProgramNode, 'waitingLine' | 'findDeadlocks' | 'endStalls'>> {
  readonly output: Pick<ProgramNode['output'], 'log' | 'tail'>;
  readonly disk: Pick<ProgramNode['disk'], 'cutPower'>;
}

export type ProcessContext = ProgramContext & { readonly time: Scheduler };

/** A process reports a crash in its context's observations. */
export interface ProcessEvents extends Pick<NodeEvents, 'exceeded'> {
  send(from: ClockedProcess, to: NodeId | undefined, line: Buffer): void;
}

export interface ClockedProgram {
  createProcess(id: NodeId, context: ProcessContext, events: ProcessEvents): ClockedProcess;
  /** Set if the observations have every command that a node applies, so that reading would show nothing more. */
  readonly reportsCommands?: true;
  readonly hasGoroutines?: true;
  /** Set if the nodes are a key-value service. The process `clerks` then runs its clerks. */
  readonly api?: ServiceApi;
}
