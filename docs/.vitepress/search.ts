/** The site's search. VitePress sends the functions for MiniSearch to the browser as text, so each must be self-contained. */
import type { DefaultTheme } from 'vitepress';

/** Tables of measurements and accounts of earlier versions, and the overviews that repeat the guides. */
const unsearched = /^(?:bench\/|CHANGELOG\.md|(?:docs\/(?:zh\/)?)?README\.md)/;

/** Also handles Chinese, which has no spaces between words. */
const tokenize = (text: string): string[] =>
  Array.from(new Intl.Segmenter('zh', { granularity: 'word' }).segment(text))
    .filter(({ isWordLike }) => isWordLike)
    .map(({ segment }) => segment);

/** Drops the words that say nothing about a topic, and common endings, so that "grading" finds "grades". */
function processTerm(word: string): string | null {
  const term = word.toLowerCase();
  if (/^(?:an?|the|of|to|in|is|do|i|my|your|and|with|what)$/.test(term)) return null;
  return term.replace(/(?<=\w{2}[^su])s$/, '').replace(/(?<=\w{4})(?:ation|ing|ed?)$/, '');
}

/** A guide ranks above the reference, that above the rest of the repository, and a page's title above its sections. */
function boostDocument(url: string, _term: string, stored?: { titles?: unknown[] }): number {
  const isGuide = /\/docs\/(?:zh\/)?(?:start|learn|test|teach)\/[^/]*$/.test(url);
  const isManual = /\/docs\/(?:zh\/)?(?:reference|evidence|project)\/[^/]*$/.test(url);
  return (isGuide ? 2.5 : isManual ? 2 : 1) * (stored?.titles?.length === 0 ? 2 : 1);
}

export const search: DefaultTheme.LocalSearchOptions = {
  _render: (text, env, md) => (unsearched.test(env.relativePath) ? '' : md.render(text, env)),
  miniSearch: {
    options: { tokenize, processTerm },
    searchOptions: {
      boost: { title: 5, text: 1, titles: 1 },
      boostDocument,
      fuzzy: (term) => term.length > 4 && 0.2,
    },
  },
  locales: {
    'docs/zh': {
      translations: {
        button: { buttonText: '搜索', buttonAriaLabel: '搜索' },
        modal: {
          noResultsText: '没有找到',
          footer: { selectText: '选择', navigateText: '切换', closeText: '关闭' },
        },
      },
    },
  },
};
