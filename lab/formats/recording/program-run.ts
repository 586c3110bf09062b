/** What the simulator observes in one run of a user's code. It can be sent between threads. */
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { RecordedEvent, SourceLine } from '../../formats/recording/recording.ts';

export type { SourceLine };

/** The part of a goroutine's stack that is in the student's package. */
export interface SourceStack {
  /** The goroutine's ID, which is unique within one incarnation. */
  readonly goroutine: number;
  /** Go's description of the goroutine's state, such as `running` or `chan send`. */
  readonly state: string;
  /** The innermost frame comes first. */
  readonly frames: readonly SourceLine[];
  /** The `go` statement that started the goroutine, if it is in the student's package. */
  readonly createdAt?: SourceLine | undefined;
}

interface NodeEvent {
  readonly node: NodeId;
  /** Virtual time, on the clock of the history and the captured messages. */
  readonly atNs: number;
}

/** A period for which the simulator held one goroutine. */
export interface Stall extends NodeEvent {
  /** Names the node, its incarnation, the place in the code, and how often that place had been passed. */
  readonly id: string;
  readonly durationNs: number;
  readonly at: SourceLine;
  readonly kind: 'lock' | 'unlock' | 'call' | 'send' | 'go';
  /** Set only if the run records stacks. */
  readonly stack?: SourceStack | undefined;
}

/** One line that a node wrote to its standard output, its standard error or a log file. */
export interface Print extends NodeEvent {
  readonly text: string;
}

/** The stack from which a request was sent. */
export interface SentRequest extends NodeEvent {
  /** The `id` of the request in the captured messages. */
  readonly id: number;
  readonly to: NodeId;
  /** The name of the student's handler, such as `AppendEntries`. */
  readonly method: string;
  readonly stack: SourceStack;
}

/** A message that the service received from `applyCh`. */
export interface AppliedMessage extends NodeEvent {
  readonly kind: 'entry' | 'snapshot';
  /** The index as the student's code gave it. */
  readonly index: number;
  /** The sender's stack. It is unknown for a send in a `select`. */
  readonly stack: SourceStack | undefined;
}

/** The state machine of a node after it has applied an entry or loaded a snapshot. */
export interface AppliedState extends NodeEvent {
  readonly index: number;
  /** A running hash of all commands up to the index. */
  readonly hash: string;
  /** The key of the command at the index. Empty if it has none, or is unknown. */
  readonly key: string;
}

/** An assignment that changed a variable of Figure 2. `bridge/schedule/watch.go` names and formats them. */
export interface StateChange {
  readonly variable: string;
  /** Undefined for the value with which an incarnation starts. */
  readonly from: string | undefined;
  readonly to: string;
  readonly stack: SourceStack | undefined;
}

/** What a node did between one input, such as a message or a timer, and the moment when all its goroutines blocked. */
export interface NodeStep extends NodeEvent {
  /** The peer's request that began the step. */
  readonly request: (Call & { readonly from: string }) | undefined;
  readonly response: RpcResponse | undefined;
  readonly changes: readonly StateChange[];
  readonly sent: readonly { readonly call: Call; readonly stack: SourceStack | undefined }[];
  /** Only for course code: the position of the step's event in `events`. */
  readonly event?: number | undefined;
  /** Only for a guest: the `read`, `write` or `change` that began the step. */
  readonly asked?: { readonly kind: string; readonly client: unknown } | undefined;
  /** Only for a guest: the peer's response that began the step. */
  readonly received?: RpcResponse | undefined;
  /** Only for a guest: its replies to a `read`, `write` or `change`. */
  readonly replies?: readonly {
    readonly to: string;
    readonly client: unknown;
    readonly status: number;
    readonly stack: SourceStack | undefined;
  }[];
  /** Only for a guest: the stacks of its writes to the journal. */
  readonly writes?: readonly (SourceStack | undefined)[];
  /** The blocks of statements that ran. */
  readonly blocks: readonly (SourceLine & { readonly endLine: number })[];
}

/** The first time that an incarnation of a guest ran a line, after its start. */
export interface ReachedLine extends NodeEvent {
  readonly at: SourceLine;
}

/** A node that exited by itself: it panicked, called `log.Fatal`, or delivered entries out of order. */
export interface Crash extends NodeEvent {
  /** The line that begins with `panic:` or `fatal error:`, or else the last line that the node printed. */
  readonly message: string;
  readonly stack: SourceStack | undefined;
  /** Set if the simulator ended the node, in an endless loop or recursion with a lock held. */
  readonly isHang?: true;
}

/** A lock for which goroutines were still waiting when the run ended. `atNs` is when it was taken. */
export interface Deadlock extends NodeEvent {
  readonly lockedAt: SourceLine | undefined;
  /**
   * Where the goroutine that took the lock is now. It is `exited` if that goroutine ended without unlocking,
   * and undefined unless the run records stacks.
   */
  readonly holder: SourceStack | 'exited' | undefined;
  readonly waiters: readonly SourceStack[];
}

/** Where a goroutine was waiting when a run without progress ended. */
export interface WaitingGoroutine extends SourceStack {
  readonly node: NodeId;
}

/** A limit that ended the run, which is then inconclusive unless it had already violated a safety property. */
export interface ExceededLimit extends NodeEvent {
  /** Only `stuck` and `slow`, a guest's limits of measured time, depend on the machine. */
  readonly kind: 'step-work' | 'run-work' | 'messages' | 'memory' | 'stuck' | 'slow' | 'protocol';
  /** A complete sentence that states the limit. */
  readonly message: string;
  /** The node's busiest line for `run-work`, and otherwise the last instrumented line that it passed. */
  readonly at: SourceLine | undefined;
}

export interface ProgramRun {
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
  readonly messages: readonly MessageLine[];
  /** Each node's output, in the format of `nodes/<id>.log` in a stored run. */
  readonly logs: ReadonlyMap<NodeId, string>;
  /** A hash of the messages, disk writes and history. Prints and line numbers do not affect it. */
  readonly digest: string;
  readonly virtualSeconds: number;
  /** The stalls that happened, in order. */
  readonly stalls: readonly Stall[];
  readonly prints: readonly Print[];
  /** Empty unless the run records stacks. */
  readonly sent: readonly SentRequest[];
  /** Empty unless the run records stacks. */
  readonly applied: readonly AppliedMessage[];
  /** Empty for a guest, whose state machine is its own. */
  readonly states: readonly AppliedState[];
  /** The steps with a message or a change. Empty unless the run records stacks. */
  readonly steps: readonly NodeStep[];
  /** Empty unless the run records stacks. */
  readonly events: readonly RecordedEvent[];
  /** Empty unless the run records the stacks of a guest. */
  readonly reached?: readonly ReachedLine[] | undefined;
  readonly crashes: readonly Crash[];
  readonly deadlocks: readonly Deadlock[];
  /** The work that the run took, in the units of `limits.ts`. It is 0 for a guest. */
  readonly work: number;
  readonly limit: ExceededLimit | undefined;
  /** How often each of the program's blocks ran, summed over all nodes. */
  readonly blockCounts: Uint32Array;
}

/** What relates a failure to source lines, in a run or in a test case. */
export type SourceTrace = Pick<
  ProgramRun,
  'events' | 'steps' | 'reached' | 'applied' | 'crashes' | 'deadlocks'
> & {
  /** Empty unless the run records the stacks of a key-value service. */
  readonly waiting?: readonly WaitingGoroutine[];
};
