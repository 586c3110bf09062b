/**
 * The configurations that a leader may have appended without sending them. A configuration can take effect as
 * soon as it is appended (Raft §6), and a later leader may overwrite it before any message has shown it.
 */
import { votersChanged } from '../../../formats/history/configurations.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { hasSameVoters, type VoterConfig } from '../quorums.ts';
import type { Commits } from './commits.ts';
import type { CapturedConfigurations } from './configurations.ts';

export class UnsentConfigurations {
  readonly #requests: { readonly from: VoterConfig; readonly to: VoterConfig }[] = [];
  /** What is known to follow each configuration. Every acknowledgement needs that for all of them. */
  #successors = new WeakMap<VoterConfig, readonly VoterConfig[]>();
  readonly #configurations: CapturedConfigurations;
  readonly #commits: Commits;

  constructor(configurations: CapturedConfigurations, commits: Commits) {
    this.#configurations = configurations;
    this.#commits = commits;
  }

  /** Records a request to change the voters. A change of several starts with a joint configuration, which adds no quorum. */
  addRequest(from: readonly NodeId[], to: readonly NodeId[]): void {
    if (votersChanged({ voters: [...from], learners: [] }, { voters: [...to], learners: [] }) !== 1) return;
    const request = { from: { voters: from, outgoing: [] }, to: { voters: to, outgoing: [] } };
    if (!this.after([request.from]).some((known) => hasSameVoters(known, request.to)))
      this.#requests.push(request);
    this.#successors = new WeakMap();
  }

  /** Returns what may follow one of `configs`: a requested change, or the end of a committed joint configuration. */
  after(configs: readonly VoterConfig[]): readonly VoterConfig[] {
    return configs.flatMap((previous) => this.#successors.get(previous) ?? this.#findSuccessors(previous));
  }

  #findSuccessors(previous: VoterConfig): readonly VoterConfig[] {
    const isJoint = previous.outgoing.length > 0;
    const mayBeCommitted = (): boolean =>
      this.#configurations.sent.some(
        ({ config }) => config.index <= this.#commits.highestIndex && hasSameVoters(config, previous),
      );
    if (isJoint && !mayBeCommitted()) return [];
    const found = isJoint
      ? [{ voters: previous.voters, outgoing: [] }]
      : this.#requests.filter(({ from }) => hasSameVoters(from, previous)).map(({ to }) => to);
    this.#successors.set(previous, found);
    return found;
  }
}
