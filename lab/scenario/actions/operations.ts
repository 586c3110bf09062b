/** The actions of clients. */
import type { Line, Nodes } from '../line.ts';

export interface LineOperation {
  f: 'read' | 'write';
  at: Nodes;
  key?: string;
  value?: string;
}

/** Repeats an operation until it succeeds. */
type Perform = LineOperation & { kind: 'perform'; withinMs?: number };

/** Sends operations once, and does not wait for their responses. */
type Send = LineOperation & { kind: 'send'; count: number; bytes?: number };

export function keyOf(line: Line): string {
  const [key] = line.match(
    /^(?!\.\.?$|raft-lab-)[\w.-]{1,256}$/,
    'a key of 1 to 256 characters from A-Z a-z 0-9 . _ -',
  );
  return key;
}

const operation =
  (f: 'read' | 'write') =>
  (line: Line, isOptional: boolean): Perform | Send => {
    const key = keyOf(line);
    const value = f === 'write' && line.has('=') && { value: line.text('a value') };
    const fields = { f, key, ...value, at: line.has('at') ? line.nodes() : 'leader' };
    if (line.has('within')) return { kind: 'perform', ...fields, withinMs: line.durationMs() };
    return isOptional ? { kind: 'send', count: 1, ...fields } : { kind: 'perform', ...fields };
  };

function send(line: Line): Send {
  const count = line.count(1_000);
  const f = line.oneOf(['reads', 'writes', 'read', 'write'], 'reads or writes').startsWith('read')
    ? 'read'
    : 'write';
  const size = f === 'write' && line.has('of') && { bytes: line.bytes() };
  line.oneOf(['to']);
  return { kind: 'send', f, count, ...size, at: line.nodes() };
}

export const operationVerbs = {
  write: operation('write'),
  read: operation('read'),
  send,
  'read-back': () => ({ kind: 'read-back' }) as const,
};

export type ClientAction = ReturnType<(typeof operationVerbs)[keyof typeof operationVerbs]>;
