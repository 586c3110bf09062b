import { renameSync, rmSync } from 'node:fs';
import type { MessageLine } from '../../../formats/history/messages.ts';
import { MessageFile } from './message-record.ts';

/**
 * Writes the captured messages during a run. The file gets its name only when it is complete, because a missing
 * message could look like a violation. A failed write discards the draft, and never affects the traffic.
 */
export class MessageDraft implements Disposable {
  readonly #path: string;
  readonly #draftPath: string;
  #file: MessageFile | undefined;
  #hasFailed = false;

  constructor(path: string) {
    this.#path = path;
    this.#draftPath = `${path}.draft`;
    this.#attempt(() => (this.#file = new MessageFile(this.#draftPath)));
  }

  append(line: MessageLine): void {
    if (!this.#hasFailed) this.#attempt(() => this.#file?.append(line));
  }

  /** Returns false if a write has failed. */
  publish(): boolean {
    this.#close();
    if (!this.#hasFailed) this.#attempt(() => renameSync(this.#draftPath, this.#path));
    return !this.#hasFailed;
  }

  [Symbol.dispose](): void {
    this.#close();
    rmSync(this.#draftPath, { force: true });
  }

  #close(): void {
    this.#attempt(() => this.#file?.[Symbol.dispose]());
    this.#file = undefined;
  }

  #attempt(write: () => unknown): void {
    try {
      write();
    } catch {
      this.#hasFailed = true;
    }
  }
}
