/** The latest requests of clients, with their answers. */
import { escaped } from '../../support/escape.ts';
import type { ClientEvent } from '../../formats/history/history.ts';

/** As many as fit beside the picture. */
const shownMax = 8;

/** A client's request, and its answer if it has one. */
interface Request {
  readonly invocation: ClientEvent;
  readonly completion: ClientEvent | undefined;
}

const words = {
  none: { en: 'Nobody has asked for anything yet.', zh: '还没有人提出请求。' },
  waits: { en: 'waits', zh: '等待中' },
  fail: { en: 'refused', zh: '被拒绝' },
  info: { en: 'unknown', zh: '未知' },
  nothing: { en: 'nothing', zh: '空' },
} as const;
type Say = (name: keyof typeof words) => string;

export class LatestRequests {
  /** The newest first. */
  #all: readonly Request[] = [];

  see(event: ClientEvent): void {
    if (event.type === 'invoke')
      this.#all = [{ invocation: event, completion: undefined }, ...this.#all.slice(0, shownMax - 1)];
    else
      this.#all = this.#all.map((one) =>
        one.completion === undefined && one.invocation.process === event.process
          ? { ...one, completion: event }
          : one,
      );
  }

  rows(language: 'en' | 'zh' = 'en'): string {
    const say: Say = (name) => words[name][language];
    if (this.#all.length === 0) return `<tr><td>${say('none')}</td></tr>`;
    return this.#all.map((request) => row(request, say)).join('');
  }
}

function row({ invocation, completion }: Request, say: Say): string {
  const cells = [completion?.node ?? invocation.node, requestWords(invocation), answerWords(completion, say)];
  return [
    `<tr class="${completion?.type ?? ''}"><td class="soft">${(invocation.time / 1e9).toFixed(2)} s</td>`,
    ...cells.map((cell) => `<td>${escaped(cell)}</td>`),
    '</tr>',
  ].join('');
}

/** A client's request in a few signs, such as `x ← 7`. */
function requestWords({ f, key, value }: ClientEvent): string {
  if (f === 'read') return `${key}?`;
  if (f === 'write') return `${key} ← ${value}`;
  return 'to' in value ? `${key}: ${value.from ?? '∅'} → ${value.to}` : key;
}

function answerWords(completion: Request['completion'], say: Say): string {
  if (completion === undefined) return say('waits');
  if (completion.type === 'fail' || completion.type === 'info') return say(completion.type);
  if (completion.f === 'read') return completion.value ?? say('nothing');
  return completion.f === 'cas' && 'swapped' in completion.value && !completion.value.swapped ? '✗' : '✓';
}
