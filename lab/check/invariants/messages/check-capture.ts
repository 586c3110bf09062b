/** Checks all captured messages and statuses of a run against the invariants. */
import type { CommitRule } from '../../../formats/history/configurations.ts';
import type { NodeId, Status } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import { raftRules } from '../../rules/rules.ts';
import type { VoterConfig } from '../quorums.ts';
import { needsLaterMessages, withFinalImpact, withObservedImpact } from './harmless-message.ts';
import { checkMessage } from './check-message.ts';
import { checkReportedCommit, checkReportedLog, checkReportedTerm } from './check-status.ts';
import type { MessageViolation, RaftMessage } from './citations.ts';
import { CapturedConfigurations, UsableConfigurations } from './configurations.ts';
import { MessageIndex, type IndexedMessage } from './message-index.ts';

/** An observation of a node that does not come from its messages. */
export type NodeEvent = { readonly node: NodeId; readonly timeNs: number } & (
  | { readonly kind: 'down' | 'up' | 'wiped' | 'failing-disk' | 'unseen-snapshots' }
  /** The node reported a committed configuration. It cannot go back to an earlier one until it restarts. */
  | { readonly kind: 'configuration'; readonly configIndex: number }
  | { readonly kind: 'change-requested'; readonly from: readonly NodeId[]; readonly to: readonly NodeId[] }
  /** `index` is that of the status in the history. */
  | {
      readonly kind: 'status-requested' | 'status-received';
      readonly status: Status;
      readonly index?: number;
    }
);

/** A violation with the message or the status in which it shows. */
export interface CapturedViolation extends MessageViolation {
  readonly shownBy?: RaftMessage;
  readonly statusIndex?: number | undefined;
}

/**
 * Replays the captured messages of a whole run.
 * @param events what the lab observed about the nodes, sorted by time
 */
export function checkCapture(
  lines: readonly MessageLine[],
  initialConfig: VoterConfig,
  events: readonly NodeEvent[],
  commitRule?: CommitRule,
): CaptureReplay {
  const replay = new CaptureReplay(lines, initialConfig, commitRule);
  replay.advance(lines, events);
  return replay;
}

/** Replays captured messages in batches. It looks ahead only within a batch, so a verdict needs them all in one. */
export class CaptureReplay {
  readonly index: MessageIndex;
  readonly #configurations = new CapturedConfigurations();
  readonly #usable: UsableConfigurations;
  readonly #inMessages = new Map<string, CapturedViolation>();
  readonly #inStatuses = new Map<string, CapturedViolation>();
  #lineCount = 0;
  #replayedNs = -Infinity;

  /** @param firstLines the beginning of the capture, with at least the first election */
  constructor(firstLines: readonly MessageLine[], initialConfig: VoterConfig, commitRule?: CommitRule) {
    this.#usable = new UsableConfigurations(initialConfig, this.#configurations);
    this.index = new MessageIndex({
      isTracked: () => true,
      voterConfigs: this.#usable.configs,
      initialEntries: countInitialEntries(firstLines),
      hasDeliveries: firstLines.some((line) => 'delivered' in line),
      isCompact: true,
      commitRule,
    });
  }

  /** The number of lines that have been replayed. */
  get lineCount(): number {
    return this.#lineCount;
  }

  /** The first violation of each rule by each node, in order of time. */
  get violations(): readonly CapturedViolation[] {
    const inOrder = [...this.#inMessages.values()].toSorted((a, b) => (a.atNs ?? 0) - (b.atNs ?? 0));
    // A message is the better evidence: reports can show it, and find the line that sent it.
    return inOrder.length > 0 ? inOrder : [...this.#inStatuses.values()];
  }

  /** @param events sorted by time. Those before the end of the previous batch are ignored. */
  advance(lines: readonly MessageLine[], events: readonly NodeEvent[]): void {
    const { index } = this;
    // Look ahead, because a leader can use a configuration before it sends it.
    for (const [at, line] of lines.entries())
      if ('call' in line) this.#configurations.add(line.call, this.#lineCount + at);
    const postponed: (readonly [IndexedMessage, CapturedViolation])[] = [];
    const pendingEvents = events.filter(({ timeNs }) => timeNs > this.#replayedNs).values();
    let event = pendingEvents.next().value;
    for (const line of lines) {
      this.#usable.advanceTo(this.#lineCount++);
      this.#replayedNs = line.time;
      // A gap may have begun at any time since the previous line, so it comes before the events of that time.
      if (!('unheard' in line))
        for (; event !== undefined && event.timeNs <= line.time; event = pendingEvents.next().value) {
          const found = applyEvent(index, this.#usable, event);
          if (found !== undefined && 'status' in event)
            this.#keep(this.#inStatuses, { ...found, statusIndex: event.index }, event.timeNs);
        }
      const message = index.addLine(line);
      if (message === undefined) continue;
      for (const found of checkMessage(index, message)) {
        const shownBy = message.response ?? message.exchange.request;
        const violation = withObservedImpact(index, message, { ...found, shownBy });
        if (needsLaterMessages(message, violation)) postponed.push([message, violation]);
        else this.#keep(this.#inMessages, violation, line.time);
      }
    }
    for (const [message, violation] of postponed)
      this.#keep(this.#inMessages, withFinalImpact(index, message, violation), message.timeNs);
  }

  #keep(found: Map<string, CapturedViolation>, violation: CapturedViolation, atNs: number): void {
    if (this.index.hasGap && raftRules[violation.rule].isSoundAfterGap !== true) return;
    const key = `${violation.node} ${violation.rule} ${violation.impact?.severity}`;
    if (!found.has(key)) found.set(key, { ...violation, atNs });
  }
}

function applyEvent(
  index: MessageIndex,
  usable: UsableConfigurations,
  event: NodeEvent,
): MessageViolation | undefined {
  const { kind } = event;
  const state = index.node(event.node);
  if ('status' in event) state.assertConsistent(event.status.term);
  if (kind === 'status-requested') {
    state.recovered.reportedIndex = Math.max(state.recovered.reportedIndex, event.status.lastLogIndex ?? 0);
    return checkReportedTerm(state, event.status.term);
  }
  if (kind === 'status-received')
    return checkReportedLog(state, event.status) ?? checkReportedCommit(index, state, event.status);
  if (kind === 'change-requested') index.addChangeRequest(event.from, event.to);
  if (kind === 'wiped') state.diskWiped();
  if (kind === 'wiped' || kind === 'down') state.restarted();
  if (kind === 'up') state.forgetUnpersisted();
  if (kind === 'failing-disk') state.keepsOwnEntries = false;
  if (kind === 'unseen-snapshots') state.hasUnseenSource = true;
  if (kind === 'configuration' && usable.hasIndex(event.configIndex)) state.usesConfig(event.configIndex);
  return undefined;
}

/**
 * Returns the number of entries that every log starts with. No node can append entries before the first
 * leader is elected, so this is the `lastLogIndex` in the earliest vote requests.
 */
function countInitialEntries(lines: readonly MessageLine[]): number {
  let count = 0;
  for (const line of lines) {
    if (!('call' in line)) continue;
    if (line.call.type !== 'RequestVote') break;
    count = Math.max(count, line.call.lastLogIndex);
  }
  return count;
}
