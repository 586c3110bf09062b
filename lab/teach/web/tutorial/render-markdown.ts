/** Renders the chapters and the starters' READMEs for a reader who has no terminal. */
import { posix } from 'node:path';
import { Marked, type Tokens } from 'marked';
import { markup, trusted, type Markup } from '../../../support/escape.ts';
import { isLanguage, languages } from '../runtime/languages.ts';
import { listing, snippet } from './listing.ts';
import type { Locale } from './protocol.ts';

export interface MarkdownOptions {
  /** The file's path in the repository. */
  readonly path: string;
  readonly locale: Locale;
  /** Returns the URL of a file of the repository. Without one, a link becomes plain text. */
  readonly urlOf: (path: string, anchor: string) => string | undefined;
  readonly playground: string;
}

const texts = {
  check: { en: 'The result, in short (here for Python)', zh: '结果摘要（以 Python 为例）' },
  pseudocode: { en: 'Pseudocode: write it in your language', zh: '伪代码：请用你的语言写出来' },
  enlarge: { en: 'Click the picture to enlarge it.', zh: '点击图片可放大。' },
  scenario: { en: 'Playground: ', zh: '演示页：' },
} as const;

const verifyLine = /^\$ \S*raft-lab verify\b.*\n?/;

export function renderMarkdown(text: string, { path, locale, urlOf, playground }: MarkdownOptions): string {
  const resolved = (href: string): string | undefined => {
    if (/^[a-z]+:/.test(href)) return href;
    const [file = '', anchor = ''] = href.split('#');
    return urlOf(file === '' ? path : posix.join(posix.dirname(path), file), anchor);
  };
  const marked = new Marked({
    renderer: {
      code: (token) => codeBlock(token, locale).text,
      html: ({ text: tags }) => tags.replace(/^<details(?=><summary>(?:Hint|提示))/, '$& class="step-hint"'),
      codespan({ text: code }) {
        const [, scenario] = /^\S*raft-lab playground ([\w-]+)$/.exec(code) ?? [];
        if (scenario === undefined) return markup`<code>${code}</code>`.text;
        return link(`${playground}#scenario=${scenario}`, markup`${texts.scenario[locale]}${scenario}`).text;
      },
      link({ href, tokens }) {
        const [url, content] = [resolved(href), this.parser.parseInline(tokens)];
        return url === undefined ? content : link(url, trusted(content)).text;
      },
      image({ href, text: alt }) {
        const url = resolved(href) ?? '';
        const picture = link(url, markup`<img src="${url}" alt="${alt}">`);
        return markup`${picture}<small class="soft">${texts.enlarge[locale]}</small>`.text;
      },
      // The section's own title is the h2.
      heading({ tokens }) {
        return `<h3>${this.parser.parseInline(tokens)}</h3>`;
      },
    },
  });
  return marked.parse(text, { async: false });
}

/** Another page opens in a new tab, so that the editor stays. */
function link(url: string, content: Markup): Markup {
  return url.startsWith('#')
    ? markup`<a href="${url}">${content}</a>`
    : markup`<a href="${url}" target="_blank" rel="noreferrer">${content}</a>`;
}

function codeBlock({ text, lang = '' }: Pick<Tokens.Code, 'text' | 'lang'>, locale: Locale): Markup {
  const [kind = ''] = lang.split(' ');
  const language = kind === 'ts' ? 'typescript' : kind;
  // The page shows only the block in the student's language.
  if (isLanguage(language))
    return markup`<div class="in-${language}">${snippet(languages[language].name, listing(text), locale)}</div>`;
  if (!verifyLine.test(text)) {
    const code = listing(text, (line) => ({ '+': 'added', '-': 'removed' })[line.charAt(0)] ?? '');
    return markup`<figure class="code"><figcaption>${texts.pseudocode[locale]}</figcaption>${code}</figure>`;
  }
  // Durations, the file's name, real clusters and the line breaks of a wide terminal mean nothing here.
  const shown = text
    .replace(verifyLine, '')
    .replaceAll(/^(\S (?:step|substep|lab) [\w.]+|\S earlier steps) +\d+ s +/gm, '$1  ')
    .replaceAll('raft.py:', 'line ')
    .replaceAll(', and a real cluster', '')
    .replaceAll(/\n {5,}(?=[^\s\d>])/g, ' ');
  return markup`<figure><figcaption>${texts.check[locale]}</figcaption>${listing(shown)}</figure>`;
}
