/** What the simulator needs from a guest, whether that is a process or runs in this thread. */
import type { SourceFile } from '../../../formats/source-location.ts';
import type { Sandbox } from '../../../os/sandbox/sandbox.ts';

/** Returns the milliseconds of CPU time since the previous call, if this machine can measure them. */
export type CpuMeter = () => number | undefined;

/** One incarnation of a node. */
export interface Guest {
  /**
   * Passes an event as JSON, and returns the response without its mark.
   * @throws GuestEnded if there is none
   */
  exchange(event: string, print: (text: string) => void): string;
  /** Starts to measure the guest's own process, if it has one. */
  cpuMeter?(): CpuMeter | undefined;
  close(): void;
}

export interface GuestCommand {
  readonly argv: readonly string[];
  readonly directory: string;
  /** Set for a submission. `shell` starts a shell in its sandbox, and `environment` replaces this process's. */
  readonly sandbox?: Pick<Sandbox, 'user' | 'isConfined'> & {
    readonly shell: readonly [string, ...string[]];
    readonly environment: NodeJS.ProcessEnv;
  };
  readonly env: Readonly<Record<string, string>>;
  /** Differs for each build, so that no process of an earlier one is reused. */
  readonly build: string;
  /** Whether each node needs a new process, because `stop` does not make it forget everything. */
  readonly isSingleUse?: boolean;
  /** Set for a TypeScript starter that can run in the lab's own thread: its raft.ts without the types. */
  readonly script?: string | undefined;
}

/** With a command, it can be posted to a worker. */
export interface GuestProgram {
  readonly launch: GuestCommand | (() => Guest);
  readonly sources: SourceFile[];
}

export function isGuest(program: object): program is GuestProgram {
  return 'launch' in program;
}

/** The guest has exited, or was stopped because it did not respond. */
export class GuestEnded extends Error {
  override readonly name = 'GuestEnded';
  readonly how: { readonly code: number } | { readonly stuckMs: number; readonly stack: string };

  constructor(how: GuestEnded['how']) {
    super('the node did not respond');
    this.how = how;
  }
}
