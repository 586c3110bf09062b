/** Describes a recorded run of course code in the terms of Figure 2, for all nodes at once. */
import { fieldsAfter } from '../../../formats/recording/fields.ts';
import type { NodeStep, SourceTrace, StateChange } from '../../../formats/recording/program-run.ts';
import type { Fields, Recording, Value, Write } from '../../../formats/recording/recording.ts';
import { transitionsOf, type Message, type RecordedTransition } from '../recorded/transitions.ts';
import { recordedSources, type Sources } from '../source-lines.ts';

/** A client's command, with the place at which a leader first sent it. No two commands of a run are equal. */
export interface Entry {
  readonly index: number;
  readonly term: number;
}

/** A node's event, and its state afterwards. A variable whose name the lab does not recognize is undefined or NaN. */
export interface Turn extends RecordedTransition {
  readonly step: NodeStep | undefined;
  /** The node's turn before this one, also across a restart. */
  readonly previous: Turn | undefined;
  /** The requests whose handlers may have run. One that waits, as for the lock, goes on in a later turn. */
  readonly handling: readonly Message[];
  /** The request to which `response` belongs. */
  readonly answered: Message | undefined;
  readonly term: number;
  readonly role: string | undefined;
  readonly log: readonly Entry[];
  /** The highest index that the node has removed from its log after applying it, or got a snapshot for. */
  readonly snapshotIndex: number;
}

export class CourseRun {
  readonly sources: Sources;
  readonly nodes: readonly string[];
  readonly applied: SourceTrace['applied'];
  /** In the order in which they ran. */
  readonly turns: readonly Turn[];
  /** The field of the student's Raft that holds the log. */
  readonly logField: string | undefined;
  readonly #entries = new Map<string, Entry>();
  /** The first entry that any node applied at each index. */
  readonly #chosen = new Map<number, Entry | undefined>();

  constructor(recording: Recording, trace: Pick<SourceTrace, 'events' | 'steps' | 'applied'>) {
    this.sources = recordedSources(recording.sources);
    this.applied = trace.applied;
    this.nodes = [...new Set(recording.events.map(({ node }) => node))];
    const all = this.nodes
      .flatMap((node) => transitionsOf(recording, node))
      .toSorted((a, b) => a.index - b.index);
    for (const { text, ...entry } of all.flatMap(({ sent }) => sent.flatMap(commandsIn)))
      if (!this.#entries.has(text)) this.#entries.set(text, entry);
    for (const { index, command } of all.flatMap(deliveriesIn))
      if (command !== undefined && !this.#chosen.has(index))
        this.#chosen.set(index, this.#entriesIn(command)[0]);
    const follower = all.find(({ request }) => request !== undefined && commandsIn(request).length > 0);
    this.logField = all
      .flatMap(({ node, index, writes }) =>
        node === follower?.node && index >= follower.index ? writes : [],
      )
      .find(({ value }) => this.#entriesIn(value).length > 0)?.path[0];
    const steps = new Map(trace.steps.map((step) => [trace.events[step.event ?? -1]?.input, step]));
    this.turns = this.nodes
      .flatMap((node) =>
        this.#turnsOf(
          all.filter((each) => each.node === node),
          steps,
        ),
      )
      .toSorted((a, b) => a.index - b.index);
  }

  isMajority(count: number): boolean {
    return count > this.nodes.length / 2;
  }

  /** Returns a node's turns up to that one, which may be another node's. */
  turnsOf(node: string, until: Turn): Turn[] {
    return this.turns.filter((turn) => turn.node === node && turn.index <= until.index);
  }

  stepsUntil(turn: Turn): NodeStep[] {
    return this.turnsOf(turn.node, turn).flatMap(({ step }) => step ?? []);
  }

  /** Returns the latest turn in which the sender of a request still had the request's term. */
  senderOf({ peer, term }: Message, until: Turn): Turn | undefined {
    return this.turnsOf(peer, until).findLast((turn) => turn.term === term);
  }

  /** Whether the node has the entry, in its log or in a snapshot. */
  has(turn: Turn | undefined, entry: Entry): boolean {
    if (turn === undefined || turn.log.includes(entry)) return turn !== undefined;
    return isCompacted(turn, entry.index) && this.#chosen.get(entry.index) === entry;
  }

  /** Returns the turns in which the node received the votes of a term, one for each voter. */
  votesFor(turn: Turn, term: number | undefined): Turn[] {
    const votes = this.turnsOf(turn.node, turn).filter(
      ({ received }) =>
        received?.voteGranted === true && received.to?.term === term && received.to?.preVote !== true,
    );
    return [...new Map(votes.map((vote) => [vote.received?.peer, vote])).values()];
  }

  hasWon(turn: Turn, term: number | undefined = turn.term): boolean {
    return this.isMajority(this.votesFor(turn, term).length + 1);
  }

  #turnsOf(own: readonly RecordedTransition[], steps: ReadonlyMap<unknown, NodeStep>): Turn[] {
    const values = new Map<string, string>();
    const requests = new Map<string, Message>();
    const logWrites: Write[] = [];
    let previous: Turn | undefined;
    let applied = 0;
    return own.map((transition) => {
      const { input, request, outputs } = transition;
      const step = steps.get(input);
      for (const { variable, to } of step?.changes ?? []) values.set(variable, to);
      if (input.kind === 'start') requests.clear();
      if (input.kind === 'request' && request !== undefined)
        requests.set(JSON.stringify([input.peer, input.message.id]), request);
      const handling = [...requests.values()];
      const keys = outputs.flatMap((output) =>
        output.kind === 'response' ? JSON.stringify([output.peer, output.message.re]) : [],
      );
      const answered = requests.get(keys[0] ?? '');
      for (const key of keys) requests.delete(key);
      const written = transition.writes.filter(({ path }) => path[0] === this.logField);
      logWrites.push(...written);
      const log = written.length === 0 ? (previous?.log ?? []) : this.#entriesIn(fieldsAfter(logWrites));
      const delivered = deliveriesIn(transition).map(({ index }) => index);
      applied = Math.max(applied, ...delivered);
      const mayCompact = input.kind !== 'start' && (handling.length === 0 || delivered.length > 0);
      const kept = Math.min(applied + 1, log[0]?.index ?? Infinity);
      const compacted = mayCompact ? previous?.log.findLast(({ index }) => index < kept) : undefined;
      previous = {
        ...{ ...transition, step, previous, handling, answered, log },
        term: Number(values.get('term')),
        role: values.get('role'),
        snapshotIndex: Math.max(
          previous?.snapshotIndex ?? 0,
          request?.lastIncludedIndex ?? 0,
          compacted?.index ?? 0,
        ),
      };
      return previous;
    });
  }

  #entriesIn(value: Value | undefined): Entry[] {
    if (typeof value === 'string') return [this.#entries.get(value) ?? []].flat();
    if (typeof value !== 'object' || value === null) return [];
    return Object.values<Value>(value).flatMap((part) => this.#entriesIn(part));
  }
}

export function isCompacted({ log, snapshotIndex }: Turn, index: number): boolean {
  return index <= snapshotIndex && log.every((entry) => entry.index > index);
}

export function changesIn(turn: Turn | undefined, variable: string): StateChange[] {
  return turn?.step?.changes.filter((change) => change.variable === variable) ?? [];
}

function commandsIn({ prevLogIndex = 0, entries = [] }: Message): (Entry & { readonly text: string })[] {
  return entries.flatMap((entry, at) => {
    const { term, command } = (entry ?? {}) as Fields;
    if (typeof term !== 'number' || typeof command !== 'object' || command === null) return [];
    return { index: prevLogIndex + 1 + at, term, text: JSON.stringify(command) };
  });
}

/** Returns what the node sent on `applyCh`. A snapshot has no command. */
export function deliveriesIn({ outputs }: RecordedTransition) {
  return outputs.flatMap((output) => {
    if (output.kind !== 'apply') return [];
    const { CommandValid, CommandIndex, Command = null, SnapshotIndex } = (output.data ?? {}) as Fields;
    const isEntry = CommandValid !== false;
    const index = Number(isEntry ? CommandIndex : SnapshotIndex) || 0;
    return { at: output.at, index, command: isEntry ? Command : undefined };
  });
}
