/** The table of the most recent client requests and their responses. */
import { joined, markup, type Markup } from '../../support/escape.ts';
import type { ClientEvent } from '../../formats/history/history.ts';

/** The longest written value that a label shows whole. */
const valueMax = 16;

/** The number of rows that fit next to the cluster diagram. */
const shownMax = 8;

/** A client request and, once it has completed, its response. */
interface Request {
  readonly invocation: ClientEvent;
  readonly completion: ClientEvent | undefined;
}

const words = {
  none: { en: 'No requests yet.', zh: '还没有请求。' },
  waits: { en: 'pending', zh: '等待中' },
  fail: { en: 'refused', zh: '被拒绝' },
  info: { en: 'unknown', zh: '未知' },
  nothing: { en: 'not set', zh: '空' },
} as const;
type Translate = (name: keyof typeof words) => string;

export class LatestRequests {
  /** The most recent requests, newest first. */
  #all: readonly Request[] = [];

  see(event: ClientEvent): void {
    if (event.type === 'invoke')
      this.#all = [{ invocation: event, completion: undefined }, ...this.#all.slice(0, shownMax - 1)];
    else
      this.#all = this.#all.map((request) =>
        request.completion === undefined && request.invocation.process === event.process
          ? { ...request, completion: event }
          : request,
      );
  }

  /** Returns the newest request and its response, if there is a request. */
  last(language: 'en' | 'zh'): string[] {
    const [request] = this.#all;
    if (request === undefined) return [];
    return [
      formatRequest(request.invocation),
      formatResponse(request.completion, (name) => words[name][language]),
    ];
  }

  rows(language: 'en' | 'zh' = 'en'): Markup {
    const translate: Translate = (name) => words[name][language];
    if (this.#all.length === 0) return markup`<tr><td>${translate('none')}</td></tr>`;
    return joined(this.#all.map((request) => row(request, translate)));
  }
}

function row({ invocation, completion }: Request, translate: Translate): Markup {
  const cells = [
    completion?.node ?? invocation.node,
    formatRequest(invocation),
    formatResponse(completion, translate),
  ];
  return joined([
    markup`<tr class="${completion?.type ?? ''}"><td class="soft">${(invocation.time / 1e9).toFixed(2)} s</td>`,
    ...cells.map((cell) => markup`<td>${cell}</td>`),
    markup`</tr>`,
  ]);
}

/** Formats a request compactly, such as `x ← 7`. */
function formatRequest({ f, key, value }: ClientEvent): string {
  if (f === 'read') return `${key}?`;
  if (f === 'append') return `${key} += ${value}`;
  if (f === 'write') return `${key} ← ${value.length > valueMax ? `${value.slice(0, valueMax)}…` : value}`;
  return 'to' in value ? `${key}: ${value.from ?? '∅'} → ${value.to}` : key;
}

function formatResponse(completion: Request['completion'], translate: Translate): string {
  if (completion === undefined) return translate('waits');
  if (completion.type === 'fail' || completion.type === 'info') return translate(completion.type);
  if (completion.f === 'read') return completion.value ?? translate('nothing');
  return completion.f === 'cas' && 'swapped' in completion.value && !completion.value.swapped ? '✗' : '✓';
}
