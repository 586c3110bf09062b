/**
 * Observes a node's Raft core and state machine (the registers) between one start and the next exit. After
 * every step of the core, it checks the invariants, emits events and updates the coverage counters. The
 * node's own code runs unmodified.
 */
import type { ChangeResult, Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import { electionTicks } from '@raft-lab/node/core/roles.ts';
import type { RaftOptions, RecoveredState, Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { Composition } from '@raft-lab/node/runtime/composition.ts';
import type { Core, StateMachine } from '@raft-lab/node/runtime/driver.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { checkAppliedInOrder } from '../../check/invariants/rules/state-machine.ts';
import { TransitionChecker } from './invariants/transitions/transition-checker.ts';
import { termOf } from './invariants/transitions/transition.ts';
import { ShadowLog } from './invariants/shadow-log.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { WatchedCore, WatchedStateMachine } from './watched.ts';
import type { World } from './world.ts';

export class NodeMonitor {
  readonly log: ShadowLog;
  readonly #node: NodeId;
  readonly #world: World;
  readonly #recovered: RecoveredState;
  /** Request ids of the pending membership changes. */
  readonly #changes = new Set<number>();
  #status: RaftStatus | null = null;
  /** The last status that was emitted to listeners. */
  #emittedStatus: RaftStatus | null = null;
  /** The target of this node's pending leadership transfer. */
  #successor: NodeId | null = null;
  /** The last log index of the snapshot that the state machine is about to be restored from. */
  #restoring = 0;

  /** @param recovered the state that the node read from its disk at startup */
  constructor(node: NodeId, recovered: RecoveredState, world: World) {
    world.emit({ kind: 'recovered', node, recovered });
    world.invariants.onStart(node, recovered.hardState);
    this.log = new ShadowLog(recovered);
    this.#node = node;
    this.#world = world;
    this.#recovered = recovered;
  }

  /** The node's status after its last step. Null until its core is created. */
  get status(): RaftStatus | null {
    return this.#status;
  }

  /** Whether this node has a membership change in progress. */
  get isChanging(): boolean {
    return this.#changes.size > 0 || (this.#status?.outgoing.length ?? 0) > 0;
  }

  /** Wraps the node's Raft core and state machine, so that this monitor sees every call to them. */
  watch(composition: Composition): Composition {
    let registers: StateMachine | null = null;
    return {
      ...composition,
      createRaft: (options) => {
        const random = this.#watchTimer(options);
        const core = composition.createRaft({ ...options, random });
        return this.#watchCore(core, options.timing, () => registers?.appliedIndex ?? 0);
      },
      createRegisters: () => (registers = this.#watchRegisters(composition.createRegisters())),
    };
  }

  /** Checks a message that the node is about to send. */
  onSend(outgoing: Outgoing): void {
    this.#world.invariants.onSend(this.#node, outgoing);
  }

  /**
   * Wraps `random` so that each call emits a `timer` event. The Raft core uses random numbers only to pick an
   * election timeout, so each call means that the election timer was reset.
   */
  #watchTimer({ timing, random }: Pick<RaftOptions, 'timing' | 'random'>): () => number {
    const { emit, tickMs } = this.#world;
    const tickNs = tickMs * nsPerMs;
    return () => {
      const value = random();
      const timeoutNs = electionTicks(timing, value) * tickNs;
      emit({ kind: 'timer', node: this.#node, timeoutNs, timeoutNsMax: timing.electionTicksMax * tickNs });
      return value;
    };
  }

  #watchCore(core: Core, timing: Timing, appliedIndex: () => number): Core {
    const { invariants, report } = this.#world;
    const checker = new TransitionChecker({
      node: this.#node,
      timing,
      log: this.log,
      status: core.status,
      configurations: this.#recovered.entries.flatMap(({ index, payload }) =>
        payload.kind === 'configuration' ? [index] : [],
      ),
      configurationAt: (index) => invariants.configurationAt(index),
      report,
    });
    this.#status = core.status;
    return new WatchedCore(core, {
      beforeStep: (input) => {
        this.#onInput(input);
        checker.onInput(input);
      },
      onEffects: (effects) => {
        const { status } = core;
        this.#onEffects(effects);
        checker.onEffects(effects, status, core.latestSnapshotIndex);
        this.#onStatus(status);
        invariants.beforeApplying(appliedIndex());
      },
    });
  }

  #watchRegisters(registers: StateMachine): StateMachine {
    return new WatchedStateMachine(registers, {
      beforeApply: (entry) => this.#beforeApply(entry, registers.appliedIndex),
      afterApply: (applied) => {
        const key = applied?.command.operation.key;
        if (key !== undefined) this.#world.keys.add(key);
        this.#applied(registers, key === undefined ? [] : [key]);
      },
      afterRestore: () => {
        const { keys } = this.#world;
        const facts = {
          kind: 'restore',
          snapshotIndex: this.#restoring,
          lastApplied: registers.appliedIndex,
        } as const;
        this.#world.report(checkAppliedInOrder(this.#node, facts));
        this.#applied(registers, [...keys]);
      },
    });
  }

  #onInput(input: Input): void {
    const { counts, emit } = this.#world;
    if (input.kind === 'message') this.#countMessage(input.message);
    else if (input.kind === 'persisted')
      emit({ kind: 'flushed', node: this.#node, sequence: input.sequence });
    else if (input.kind === 'snapshot-taken') counts.snapshotsTaken += 1;
    else if (input.kind === 'change') this.#changes.add(input.request);
    else if (input.kind === 'transfer' && this.#status?.role === 'leader') {
      counts.transfersAsked += 1;
      if (this.isChanging) counts.transfersDuringChange += 1;
      this.#successor = input.to;
    }
  }

  #countMessage(message: Message): void {
    const { counts } = this.#world;
    if ((termOf(message) ?? Infinity) < (this.#status?.term ?? 0)) counts.staleMessagesIgnored += 1;
    const { kind } = message;
    if (kind === 'vote' && message.pre && !message.granted) counts.preVotesRefused += 1;
    if (kind === 'snapshot-chunk' && message.offset > 0) counts.laterChunks += 1;
    if (kind === 'forward-refused') counts.forwardsRefused += 1;
  }

  #onEffects({ append, install, restore, reads, changes }: Effects): void {
    const { invariants, counts, isChanging, emit } = this.#world;
    if (append !== null) {
      emit({ kind: 'wrote', node: this.#node, write: append });
      if (this.log.take(append) > 0) counts.truncations += 1;
      const [first] = append.entries;
      if (first !== undefined) {
        invariants.onAppend(this.#node, append.entries, this.log.termAt(first.index - 1) ?? 0);
      }
    }
    if (install !== null) {
      counts.snapshotInstalls += 1;
      if (isChanging()) counts.snapshotInstallsDuringChange += 1;
    }
    if (restore !== null) this.#restoring = restore.base.index;
    counts.readsAnswered += reads.length;
    for (const change of changes) this.#onChangeResult(change);
  }

  #onChangeResult({ request, outcome }: ChangeResult): void {
    const { counts } = this.#world;
    this.#changes.delete(request);
    if (outcome === 'done') counts.changesDone += 1;
    if (outcome === 'given-up') counts.changesGivenUp += 1;
  }

  /** Records and checks the node's status after a step. */
  #onStatus(status: RaftStatus): void {
    const { invariants, counts, emit } = this.#world;
    if (differs(status, this.#emittedStatus)) {
      emit({ kind: 'status', node: this.#node, status });
      this.#emittedStatus = status;
    }
    const { role, term, leader } = status;
    if (role === 'leader') invariants.onLeader(this.#node, term, this.log, status);
    else if (this.#status?.role === 'leader') counts.leadersDeposed += 1;
    if (leader !== null && leader !== this.#node) {
      if (leader === this.#successor) counts.transfersDone += 1;
      this.#successor = null;
    }
    this.#status = status;
  }

  #beforeApply(entry: Entry, appliedIndex: number): void {
    const { invariants, leaders, report } = this.#world;
    const { index } = entry;
    const commitIndex = this.#status?.commitIndex ?? 0;
    report(
      checkAppliedInOrder(this.#node, {
        kind: 'apply',
        index,
        commitIndex,
        lastApplied: appliedIndex,
        allowsGap: false,
      }),
    );
    invariants.onCommit(this.#node, this.#status?.term ?? 0, entry, leaders);
  }

  #applied(registers: StateMachine, keys: readonly string[]): void {
    const { appliedIndex: index, appliedHash: hash } = registers;
    const { invariants, emit } = this.#world;
    invariants.onApplied(this.#node, index, hash);
    const values = keys.map((key) => [key, registers.read(key)] as const);
    emit({ kind: 'applied', node: this.#node, index, hash, values });
  }
}

/** Compares every field that can change. This runs after every step, and a loop over the fields is much slower. */
function differs(status: RaftStatus, before: RaftStatus | null): boolean {
  return (
    status.role !== before?.role ||
    status.term !== before.term ||
    status.leader !== before.leader ||
    status.commitIndex !== before.commitIndex ||
    status.lastLogIndex !== before.lastLogIndex ||
    status.snapshotIndex !== before.snapshotIndex ||
    status.voters !== before.voters ||
    status.outgoing !== before.outgoing ||
    status.learners !== before.learners ||
    status.configIndex !== before.configIndex ||
    status.electionsStarted !== before.electionsStarted ||
    status.snapshotsInstalled !== before.snapshotsInstalled
  );
}
