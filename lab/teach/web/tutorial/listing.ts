/** Renders the code of the chapters, during the build and in the page. */
import { markup, type Markup } from '../../../support/escape.ts';
import type { Locale } from './protocol.ts';

const copy = { en: 'Copy', zh: '复制' } as const;

/** Each line is an element, so that a long one wraps below its own indentation. */
export function listing(text: string, styleOf: (line: string) => string = () => ''): Markup {
  const lines = text.split('\n').map((line) => {
    const indent = /^[+-]? */.exec(line)?.[0].length ?? 0;
    const [, code = line, comment = ''] = /^(.*?\s)(# .*)$/.exec(line) ?? [];
    const remark = comment === '' ? '' : markup`<i>${comment}</i>`;
    return markup`<span class="${styleOf(line)}" style="--indent:${indent + 4}ch">${code}${remark}\n</span>`;
  });
  return markup`<pre>${lines}</pre>`;
}

/** A listing of real code, with a button that copies it. */
export function snippet(caption: string, code: Markup, locale: Locale): Markup {
  return markup`<figure class="code"><figcaption>${caption}<button class="copy link">${copy[locale]}</button></figcaption>${code}</figure>`;
}
