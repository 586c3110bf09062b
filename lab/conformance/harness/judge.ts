/** Hears all that is said in a scene, keeps it as evidence, and holds it against the rules that always apply. */
import type { Answer, Call } from '../../formats/history/rpc.ts';
import { LabError } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { NodeMessages } from '../../check/invariants/node-messages.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { Transcript, transcriptEntryOf, type TranscriptEntry } from './transcript.ts';
import { HeardLog } from './heard-log.ts';
import type { ViolationError } from '../../check/invariants/violation.ts';
import { violation } from './outcome.ts';
import { HarnessPromises } from './promises.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';

/** The rules that a node breaks which lacks entries, or has others. */
const rulesOfLogs: readonly RaftRuleName[] = ['log-remembered', 'truncates-conflicts-only', 'log-matching'];

export class HarnessJudge {
  /** The first rule that was seen broken. */
  violation: ViolationError | undefined;
  /** While the node is only learned from, nothing is held against its messages. */
  isLearning = false;
  /** Whether the node had to make its state anew, from its disk or from a snapshot. */
  hasRestored = false;
  readonly transcript = new Transcript();
  readonly log = new HeardLog();
  readonly promises: HarnessPromises;
  /** The rules that hold for every message in every scene: the first message that breaks one names it. */
  readonly messages: NodeMessages;
  readonly #time: HarnessTime;
  readonly #firstVotings: readonly VoterConfig[];
  /** The node lacks an entry that it had acknowledged. Its question goes on, since most are about something else. */
  #lostEntry: ViolationError | undefined;

  /** @param upTo the number of entries that every log begins with */
  constructor(time: HarnessTime, voters: readonly NodeId[], upTo: number) {
    this.#time = time;
    this.promises = new HarnessPromises(time);
    this.#firstVotings = [{ voters, outgoing: [] }];
    this.messages = new NodeMessages(realNode, this.#firstVotings, { upTo }, (rule, expected, seen) => {
      if (this.isLearning) return;
      const broken = violation(expected, seen, rule);
      if (rulesOfLogs.includes(rule)) this.#lostEntry ??= broken;
      else this.violation ??= broken;
    });
    this.messages.keepsOwnEntries = true;
  }

  /** Whether the node's voters are other ones than at the beginning. Such a scene counts its majorities itself. */
  get hasOtherVoters(): boolean {
    return this.messages.votings !== this.#firstVotings;
  }

  /** Throws the first rule that was seen broken, if there is one. */
  throwIfViolated(): void {
    if (this.violation !== undefined) throw this.violation;
  }

  /** The first violation explains every later error, except a failure of the lab, which may have caused it. */
  causeOf(error: unknown): unknown {
    return error instanceof LabError ? error : (this.violation ?? error);
  }

  /** @returns hears the answer of the node */
  peerCalls(from: NodeId, call: Call): (answer: Answer) => void {
    this.#add(transcriptEntryOf(from, realNode, call));
    this.messages.called(call);
    const passAnswer = this.promises.pass(from, realNode, call);
    this.log.hear(call, false);
    if (call.type === 'InstallSnapshot') this.hasRestored = true;
    const { known } = this.messages;
    return (answer) => {
      this.#add(transcriptEntryOf(realNode, from, call, answer));
      this.messages.answered(from, call, answer, known);
      passAnswer(answer);
    };
  }

  /** @returns hears the answer of the peer */
  nodeCalls(to: NodeId, call: Call, isLost: boolean): (answer: Answer) => void {
    this.#add({ ...transcriptEntryOf(realNode, to, call), ...(isLost && { isLost }) });
    this.messages.calls(call);
    const passAnswer = this.promises.pass(realNode, to, call);
    const place = this.log.hear(call, true);
    if (place !== undefined && !this.isLearning)
      this.violation ??= violation(
        'the entry that stood there before, since its place and its term name it',
        `n1 sends another command as entry ${place.index} of term ${place.term}`,
        'log-matching',
      );
    return (answer) => {
      this.messages.answers(to, call, answer);
      passAnswer(answer);
      this.#add(transcriptEntryOf(to, realNode, call, answer));
    };
  }

  record(from: string, to: string, kind: TranscriptEntry['kind'], says: string): void {
    this.#add({ from, to, kind, says, topic: 'entries' });
  }

  #add(entry: Omit<TranscriptEntry, 'atMs'>): void {
    // The message that broke a rule is the last one that is shown.
    if (this.#time.isOver || this.violation !== undefined) return;
    this.transcript.add({ atMs: this.#time.nowMs, ...entry });
  }

  /** Something that happens beside the messages. */
  event(says: string): void {
    this.record(realNode, realNode, 'event', says);
  }

  /** At the end of a scene: throws `ViolationError` if the node has lost an entry, broken a promise, or owes an answer. */
  async checkResponses(voters: readonly NodeId[], pauseMs: number): Promise<void> {
    this.violation ??= this.#lostEntry;
    if (this.isLearning) return;
    this.violation ??= this.promises.broken({ voters, outgoing: [] });
    this.throwIfViolated();
    await this.promises.requireAnswers(pauseMs);
  }
}
