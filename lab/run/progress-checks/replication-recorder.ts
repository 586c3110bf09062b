import type { MessageLine } from '../../formats/history/messages.ts';
import type { Links } from '../../network/links.ts';
import type { Recorder } from '../recorder.ts';

/** Copies into the history what only messages show: the search for a matching entry, and the chunks of a snapshot. */
export class ReplicationRecorder {
  readonly #links: Links;
  readonly #recorder: Recorder;
  readonly #requests = new Map<number, Extract<MessageLine, { call: unknown }>>();
  /** What the current check has recorded. Undefined between checks. */
  #recorded: Set<string> | undefined;
  #capture: 'unused' | 'silent' | 'working' | 'incomplete' = 'unused';

  constructor(links: Links, recorder: Recorder) {
    this.#links = links;
    this.#recorder = recorder;
  }

  get seesMessages(): boolean {
    return this.#capture === 'working';
  }

  async start(): Promise<void> {
    this.#recorded = new Set();
    if (this.#capture !== 'unused') return;
    this.#capture = 'silent';
    await this.#links.onMessage?.((line) => {
      if (this.#capture !== 'incomplete') this.#capture = 'unheard' in line ? 'incomplete' : 'working';
      if (this.#recorded !== undefined) this.#see(line, this.#recorded);
      return false;
    });
  }

  stop(): void {
    this.#recorded = undefined;
    this.#requests.clear();
  }

  #see(line: MessageLine, recorded: Set<string>): void {
    if ('call' in line) this.#requests.set(line.id, line);
    if (!('answer' in line)) return;
    const request = this.#requests.get(line.re);
    this.#requests.delete(line.re);
    if (request === undefined) return;
    const { call, from: leader, to: node } = request;
    const response = line.answer.success === false ? 'rejects' : 'accepts';
    const position =
      call.type === 'AppendEntries'
        ? { index: call.prevLogIndex + (response === 'accepts' ? call.entries.length : 0) }
        : call.type === 'InstallSnapshot' && { index: call.lastIncludedIndex, offset: call.offset };
    const key = JSON.stringify([leader, node, response, position]);
    if (position === false || recorded.has(key)) return;
    recorded.add(key);
    this.#recorder.observe({ f: 'replication', node, value: { leader, response, ...position } });
  }
}
