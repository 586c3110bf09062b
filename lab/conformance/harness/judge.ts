/** Hears all that is said in a scene, keeps it as evidence, and holds it against the rules that always apply. */
import type { Answer, Call } from '../../formats/history/rpc.ts';
import { LabError } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { NodeMessages } from '../../check/invariants/node-messages.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { Conversation, utteranceOf, type TranscriptEntry } from './transcript.ts';
import { HeardLog } from './heard-log.ts';
import { RuleBreach } from './outcome.ts';
import { ScenePromises } from './promises.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';

/** The rules that a node breaks which lacks entries, or has others. */
const rulesOfLogs: readonly RaftRuleName[] = ['log-remembered', 'truncates-conflicts-only', 'log-matching'];

export class SceneJudge {
  /** The first rule that was seen broken. */
  breach: RuleBreach | undefined;
  /** While the node is only learned from, nothing is held against its messages. */
  isLearning = false;
  /** Whether the node had to make its state anew, from its disk or from a snapshot. */
  hasRestored = false;
  readonly conversation = new Conversation();
  readonly log = new HeardLog();
  readonly promises: ScenePromises;
  /** The rules that hold for every message in every scene: the first message that breaks one names it. */
  readonly messages: NodeMessages;
  readonly #time: HarnessTime;
  readonly #firstVotings: readonly VoterConfig[];
  /** The node lacks an entry that it had acknowledged. Its question goes on, since most are about something else. */
  #lostEntry: RuleBreach | undefined;

  /** @param upTo the number of entries that every log begins with */
  constructor(time: HarnessTime, voters: readonly NodeId[], upTo: number) {
    this.#time = time;
    this.promises = new ScenePromises(time);
    this.#firstVotings = [{ voters, outgoing: [] }];
    this.messages = new NodeMessages(realNode, this.#firstVotings, { upTo }, (rule, expected, seen) => {
      if (this.isLearning) return;
      const broken = new RuleBreach(expected, seen, rule);
      if (rulesOfLogs.includes(rule)) this.#lostEntry ??= broken;
      else this.breach ??= broken;
    });
    this.messages.keepsOwnEntries = true;
  }

  /** Whether the node's voters are other ones than at the beginning. Such a scene counts its majorities itself. */
  get hasOtherVoters(): boolean {
    return this.messages.votings !== this.#firstVotings;
  }

  /** Throws the first rule that was seen broken, if there is one. */
  throwBreach(): void {
    if (this.breach !== undefined) throw this.breach;
  }

  /** The first violation explains every later error, except a failure of the lab, which may have caused it. */
  causeOf(error: unknown): unknown {
    return error instanceof LabError ? error : (this.breach ?? error);
  }

  /** @returns hears the answer of the node */
  peerCalls(from: NodeId, call: Call): (answer: Answer) => void {
    this.#add(utteranceOf(from, realNode, call));
    this.messages.called(call);
    const passAnswer = this.promises.pass(from, realNode, call);
    this.log.hear(call, false);
    if (call.type === 'InstallSnapshot') this.hasRestored = true;
    const { known } = this.messages;
    return (answer) => {
      this.#add(utteranceOf(realNode, from, call, answer));
      this.messages.answered(from, call, answer, known);
      passAnswer(answer);
    };
  }

  /** @returns hears the answer of the peer */
  nodeCalls(to: NodeId, call: Call, isLost: boolean): (answer: Answer) => void {
    this.#add({ ...utteranceOf(realNode, to, call), ...(isLost && { isLost }) });
    this.messages.calls(call);
    const passAnswer = this.promises.pass(realNode, to, call);
    const place = this.log.hear(call, true);
    if (place !== undefined && !this.isLearning)
      this.breach ??= new RuleBreach(
        'the entry that stood there before, since its place and its term name it',
        `n1 sends another command as entry ${place.index} of term ${place.term}`,
        'log-matching',
      );
    return (answer) => {
      this.messages.answers(to, call, answer);
      passAnswer(answer);
      this.#add(utteranceOf(to, realNode, call, answer));
    };
  }

  say(from: string, to: string, kind: TranscriptEntry['kind'], says: string): void {
    this.#add({ from, to, kind, says, topic: 'entries' });
  }

  #add(utterance: Omit<TranscriptEntry, 'atMs'>): void {
    // The message that broke a rule is the last one that is shown.
    if (this.#time.isOver || this.breach !== undefined) return;
    this.conversation.add({ atMs: this.#time.nowMs, ...utterance });
  }

  /** Something that happens beside the messages. */
  event(says: string): void {
    this.say(realNode, realNode, 'event', says);
  }

  /** At the end of a scene: throws `RuleBreach` if the node has lost an entry, broken a promise, or owes an answer. */
  async judgePromises(voters: readonly NodeId[], pauseMs: number): Promise<void> {
    this.breach ??= this.#lostEntry;
    if (this.isLearning) return;
    this.breach ??= this.promises.broken({ voters, outgoing: [] });
    this.throwBreach();
    await this.promises.requireAnswers(pauseMs);
  }
}
