/** The interface of all format parsers: text arrives in chunks, and each event is emitted as one value. */

export type Take = (value: unknown) => void;

/** A streaming parser that emits each event as plain data. */
export interface Records {
  /** The line on which the last event began, counted from 1. */
  readonly line: number;
  /** @throws HistoryError if the syntax is invalid. */
  add(chunk: string, take: Take): void;
  /** Call after the last chunk. @returns a warning if the last event was truncated, and therefore dropped. */
  end(take: Take): string | undefined;
}

export function cutOff(line: number): string {
  return `Line ${line}, the last line, is truncated and was ignored. The recorder may have been killed.`;
}
