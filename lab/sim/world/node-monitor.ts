/**
 * Watches the core and the registers of one incarnation of a node, and looks at the invariants after every step.
 * The node itself is the one that ships, and knows nothing of this.
 */
import type { ChangeAnswer, Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import { electionTicks } from '@raft-lab/node/core/roles.ts';
import type { RaftOptions, RecoveredState, Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { Composition } from '@raft-lab/node/runtime/composition.ts';
import type { Core, StateMachine } from '@raft-lab/node/runtime/driver.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { checkAppliedInOrder } from '../../check/invariants/rules/state-machine.ts';
import { TurnChecker } from '../invariants/turns/turn-checker.ts';
import { termOf } from '../invariants/turns/turn.ts';
import { ShadowLog } from '../invariants/shadow-log.ts';
import { nsPerMs } from './virtual-time.ts';
import type { World } from './world.ts';

export class NodeMonitor {
  readonly log: ShadowLog;
  readonly #node: NodeId;
  readonly #world: World;
  readonly #recovered: RecoveredState;
  /** Changes of the configuration that were asked for and not answered yet. */
  readonly #changes = new Set<number>();
  #status: RaftStatus | null = null;
  /** The last status that listeners were told of. */
  #publicStatus: RaftStatus | null = null;
  /** The node that was asked to lead in this one's stead. */
  #successor: NodeId | null = null;
  /** The index of the snapshot that the registers are to be restored from. */
  #restoring = 0;

  /** @param recovered its disk's content at the start. */
  constructor(node: NodeId, recovered: RecoveredState, world: World) {
    world.tell({ kind: 'recovered', node, recovered });
    world.invariants.onStart(node, recovered.hardState);
    this.log = new ShadowLog(recovered);
    this.#node = node;
    this.#world = world;
    this.#recovered = recovered;
  }

  /** How the node stood after its last step; null before the first. */
  get status(): RaftStatus | null {
    return this.#status;
  }

  /** Whether a change of the configuration is under way here. */
  get isChanging(): boolean {
    return this.#changes.size > 0 || (this.#status?.outgoing.length ?? 0) > 0;
  }

  /** The same parts, watched. */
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

  /** A message is about to leave. */
  says(outgoing: Outgoing): void {
    this.#world.invariants.onSend(this.#node, outgoing);
  }

  /** A core draws a number for nothing but its election time-out. */
  #watchTimer({ timing, random }: Pick<RaftOptions, 'timing' | 'random'>): () => number {
    const { tell, tickMs } = this.#world;
    const tickNs = tickMs * nsPerMs;
    return () => {
      const drawn = random();
      const timeoutNs = electionTicks(timing, drawn) * tickNs;
      tell({ kind: 'timer', node: this.#node, timeoutNs, timeoutNsMax: timing.electionTicksMax * tickNs });
      return drawn;
    };
  }

  #watchCore(core: Core, timing: Timing, appliedIndex: () => number): Core {
    const { invariants } = this.#world;
    const checker = new TurnChecker({
      node: this.#node,
      timing,
      log: this.log,
      status: core.status,
      configurations: this.#recovered.entries.flatMap(({ index, payload }) =>
        payload.kind === 'configuration' ? [index] : [],
      ),
      configurationAt: (index) => invariants.configurationAt(index),
      report: this.#world.report,
    });
    this.#status = core.status;
    return {
      get status() {
        return core.status;
      },
      get latestSnapshotIndex() {
        return core.latestSnapshotIndex;
      },
      get snapshotPoint() {
        return core.snapshotPoint;
      },
      step: (input, nowMs) => {
        this.#takes(input);
        checker.onInput(input);
        core.step(input, nowMs);
      },
      takeEffects: () => {
        const effects = core.takeEffects();
        const { status } = core;
        this.#follows(effects);
        checker.onEffects(effects, status, core.latestSnapshotIndex);
        this.#stands(status);
        invariants.beforeApplying(appliedIndex());
        return effects;
      },
    };
  }

  #watchRegisters(registers: StateMachine): StateMachine {
    return {
      get appliedIndex() {
        return registers.appliedIndex;
      },
      get appliedHash() {
        return registers.appliedHash;
      },
      read: (key) => registers.read(key),
      snapshot: () => registers.snapshot(),
      apply: (entry) => {
        this.#applies(entry, registers.appliedIndex);
        const applied = registers.apply(entry);
        const key = applied?.command.operation.key;
        if (key !== undefined) this.#world.keys.add(key);
        this.#applied(registers, key === undefined ? [] : [key]);
        return applied;
      },
      restore: (bytes) => {
        registers.restore(bytes);
        const { keys } = this.#world;
        const facts = {
          kind: 'restore',
          snapshotIndex: this.#restoring,
          lastApplied: registers.appliedIndex,
        } as const;
        this.#world.report(checkAppliedInOrder(this.#node, facts));
        this.#applied(registers, [...keys]);
      },
    };
  }

  #takes(input: Input): void {
    const { counts, tell } = this.#world;
    if (input.kind === 'message') this.#hears(input.message);
    else if (input.kind === 'persisted')
      tell({ kind: 'flushed', node: this.#node, sequence: input.sequence });
    else if (input.kind === 'snapshot-taken') counts.snapshotsTaken += 1;
    else if (input.kind === 'change') this.#changes.add(input.request);
    else if (input.kind === 'transfer' && this.#status?.role === 'leader') {
      counts.transfersAsked += 1;
      if (this.isChanging) counts.transfersDuringChange += 1;
      this.#successor = input.to;
    }
  }

  #hears(message: Message): void {
    const { counts } = this.#world;
    if ((termOf(message) ?? Infinity) < (this.#status?.term ?? 0)) counts.staleMessagesIgnored += 1;
    if (message.kind === 'vote' && message.pre && !message.granted) counts.preVotesRefused += 1;
    if (message.kind === 'snapshot-chunk' && message.offset > 0) counts.laterChunks += 1;
    if (message.kind === 'forward-refused') counts.forwardsRefused += 1;
  }

  #follows({ append, install, restore, reads, changes }: Effects): void {
    const { invariants, counts, isChanging, tell } = this.#world;
    if (append !== null) {
      tell({ kind: 'wrote', node: this.#node, write: append });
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
    for (const change of changes) this.#changed(change);
  }

  #changed({ request, outcome }: ChangeAnswer): void {
    const { counts } = this.#world;
    this.#changes.delete(request);
    if (outcome === 'done') counts.changesDone += 1;
    if (outcome === 'given-up') counts.changesGivenUp += 1;
  }

  /** How the node stands after a step. */
  #stands(status: RaftStatus): void {
    const { invariants, counts, tell } = this.#world;
    if (differs(status, this.#publicStatus)) {
      tell({ kind: 'status', node: this.#node, status });
      this.#publicStatus = status;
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

  #applies(entry: Entry, appliedIndex: number): void {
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
    const { invariants, tell } = this.#world;
    invariants.onApplied(this.#node, index, hash);
    const values = keys.map((key) => [key, registers.read(key)] as const);
    tell({ kind: 'applied', node: this.#node, index, hash, values });
  }
}

function differs(status: RaftStatus, before: RaftStatus | null): boolean {
  if (before === null) return true;
  // Asked after every step, so without a list of the fields.
  for (const field in status) {
    if (status[field as keyof RaftStatus] !== before[field as keyof RaftStatus]) return true;
  }
  return false;
}
