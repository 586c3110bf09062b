/** The configurations that leaders sent: a node goes by one of them. */
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call, Configuration } from '../../formats/history/rpc.ts';
import type { PossibleVoting } from './node-messages.ts';
import type { VoterConfig } from './quorums.ts';

type PlacedVoting = Required<PossibleVoting>;

export class HeardVotings {
  /** Grows: a node may lag behind the others, and go by any earlier configuration. */
  readonly possible: PlacedVoting[];
  readonly #places = new Set<number>();
  readonly #later: ReadonlyMap<number, readonly { readonly voting: PlacedVoting }[]>;

  constructor(first: VoterConfig, messages: readonly MessageLine[]) {
    this.possible = [{ ...first, index: 0 }];
    this.#later = Map.groupBy(laterVotings(messages), ({ since }) => since);
  }

  /** Adds those by which a leader may go from this message on. */
  goOn(at: number): void {
    const { possible } = this;
    for (const { voting } of this.#later.get(at) ?? []) {
      const place = possible.findIndex((one) => isSameVoting(one, voting));
      const before = possible[place];
      if (before === undefined) possible.push(voting);
      else if (before.index < voting.index) possible[place] = voting;
      this.#places.add(voting.index);
    }
  }

  /** Whether a configuration stands there in the log. */
  isPlace(index: number): boolean {
    return this.#places.has(index);
  }
}

/** The later configurations, each with the first message at which a leader may go by it: before it sends it. */
function laterVotings(messages: readonly MessageLine[]) {
  const earlierVotings = new Set<string>();
  const found: { readonly voting: PlacedVoting; readonly since: number }[] = [];
  let since = 0;
  for (const [at, passed] of messages.entries())
    for (const voting of 'call' in passed ? votingsIn(passed.call) : []) {
      const name = JSON.stringify(voting);
      if (earlierVotings.has(name)) continue;
      earlierVotings.add(name);
      found.push({ voting, since });
      since = at;
    }
  return found;
}

function isSameVoting(one: VoterConfig, other: VoterConfig): boolean {
  return String([one.voters, ';', one.outgoing]) === String([other.voters, ';', other.outgoing]);
}

function votingsIn(call: Call): readonly PlacedVoting[] {
  if (call.type === 'InstallSnapshot') return votingOf(call.configuration, call.configuration?.index ?? 0);
  if (call.type !== 'AppendEntries') return [];
  return call.entries.flatMap(({ configuration }, at) => votingOf(configuration, call.prevLogIndex + 1 + at));
}

function votingOf(configuration: Configuration | undefined, index: number): readonly PlacedVoting[] {
  if (configuration === undefined) return [];
  const { voters, joint } = configuration;
  return [{ voters: voters.toSorted(), outgoing: (joint?.outgoing ?? []).toSorted(), index }];
}
