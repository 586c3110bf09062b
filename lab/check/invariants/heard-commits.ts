/** Compares the entries that a leader called committed with those that later leaders send (Raft §5.4). */
import type { NodeId } from '../../formats/history/history.ts';
import type { Call, InstallSnapshot } from '../../formats/history/rpc.ts';
import { placesIn } from './acknowledged-log.ts';
import { inWords, type BrokenRule } from './breach.ts';
import { judgeLeadersLog, type CommittedEntry } from './judge-commits.ts';

export type ReportBy = (node: NodeId, broken: BrokenRule | undefined) => void;

export class HeardCommits {
  readonly #committed = new Map<number, CommittedEntry>();
  /** The terms of entries that leaders sent, by the term in which they led and the index. */
  readonly #sent = new Map<number, Map<number, number>>();
  /** By term, the highest index that its leader called committed. */
  readonly #called = new Map<number, number>();

  hear(from: NodeId, call: Call, report: ReportBy): void {
    if (call.type === 'InstallSnapshot') this.#looksAtSnapshot(from, call, report);
    if (call.type !== 'AppendEntries') return;
    const { term, leaderCommit } = call;
    const sent = this.#sent.get(term) ?? new Map<number, number>();
    this.#sent.set(term, sent);
    const log = { base: { index: 0, term: 0 }, termAt: (index: number) => sent.get(index) };
    for (const { index, term: entryTerm } of placesIn(call)) {
      // Some nodes do not know the term of an entry that they have discarded.
      if (index === 0 || entryTerm === 0) continue;
      sent.set(index, entryTerm);
      const earlierCommit = this.#committed.get(index);
      if (earlierCommit !== undefined) report(from, judgeLeadersLog({ term, log }, earlierCommit));
    }
    for (let index = (this.#called.get(term) ?? 0) + 1; index <= leaderCommit; index += 1) {
      const entryTerm = sent.get(index);
      if (entryTerm === undefined || this.#committed.has(index)) continue;
      this.#committed.set(index, { node: from, index, entryTerm, term });
    }
    this.#called.set(term, Math.max(this.#called.get(term) ?? 0, leaderCommit));
  }

  #looksAtSnapshot(from: NodeId, call: InstallSnapshot, report: ReportBy): void {
    const { lastIncludedIndex: index, lastIncludedTerm: term } = call;
    const earlierCommit = this.#committed.get(index);
    if (earlierCommit === undefined || earlierCommit.entryTerm === term) return;
    const says = `sent a snapshot that ends with ${inWords({ index, term })}, where ${earlierCommit.node} had committed one of term ${earlierCommit.entryTerm}`;
    report(from, { rule: 'entries-keep-term', says });
  }
}
