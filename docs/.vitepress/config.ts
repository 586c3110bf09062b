/** The documentation site, which `make site` builds from the repository's Markdown files. */
import { defineConfig, type DefaultTheme } from 'vitepress';
import { anchorOf } from '../../lab/support/anchor.ts';
import { anyPrefix, base, withRuntimeBase } from './any-prefix.ts';
import { rewriteRepositoryLinks, writeFilePages } from './links.ts';
import { sidebar } from './navigation.ts';

const zh: DefaultTheme.Config = {
  nav: [
    { text: '学生', link: '/docs/zh/students' },
    { text: '教师', link: '/docs/zh/instructors' },
    { text: '在线教程', link: '/docs/tutorial/index.html', target: '_self' },
    { text: '模拟器', link: '/docs/playground/index.html', target: '_self' },
  ],
  sidebar: sidebar('zh'),
  outline: { label: '本页目录' },
  docFooter: { prev: '上一页', next: '下一页' },
  darkModeSwitchLabel: '外观',
  sidebarMenuLabel: '菜单',
  returnToTopLabel: '回到顶部',
};

/** Splits text into words for the search index. Handles Chinese, which has no spaces between words. */
const wordsOf = (text: string): string[] =>
  Array.from(new Intl.Segmenter('zh', { granularity: 'word' }).segment(text))
    .filter(({ isWordLike }) => isWordLike)
    .map(({ segment }) => segment);

/**
 * Two accessibility fixes. The first raises the contrast of the language labels on code blocks. The second
 * hides the keyboard shortcut on the search button, because the button's accessible name does not include it.
 */
const css =
  'html:root{--vp-code-lang-color:var(--vp-c-text-2)}.DocSearch-Button-Keys{display:none!important}';

const config = defineConfig({
  title: 'Raft Lab',
  description: 'Jepsen-style fault injection for Raft',
  base,
  head: [
    // An empty icon prevents the browser from requesting a favicon.
    ['link', { rel: 'icon', href: 'data:,' }],
    ['style', {}, css],
  ],
  srcDir: '..',
  srcExclude: ['{store,coverage}/**', 'examples/class/*/**'],
  rewrites: (page) => page.replace(/README\.md$/, 'index.md'),
  cacheDir: '../.cache/vitepress',
  vite: { ...anyPrefix, publicDir: '.cache/site/files', build: { target: 'es2022' } },
  markdown: {
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    languageAlias: { jsonlines: 'jsonl' },
    anchor: { slugify: anchorOf },
    config: rewriteRepositoryLinks,
  },
  // The pseudocode and the output in the labs have 100 columns, which do not fit beside the outline.
  transformPageData: ({ relativePath, frontmatter }) =>
    /course\/\d/.test(relativePath) ? { frontmatter: { ...frontmatter, aside: false } } : undefined,
  transformHtml: (html, file, { siteConfig }) => withRuntimeBase(html, file, siteConfig),
  buildEnd: writeFilePages,
  locales: {
    root: { label: 'English', lang: 'en' },
    'docs/zh': { label: '中文', lang: 'zh', themeConfig: zh },
  },
  themeConfig: {
    search: {
      provider: 'local',
      options: {
        miniSearch: { options: { tokenize: wordsOf } },
      },
    },
    // Switching the language opens that language's home page, because not every page is translated.
    i18nRouting: false,
    nav: [
      { text: 'Students', link: '/docs/students' },
      { text: 'Instructors', link: '/docs/instructors' },
      { text: 'Engineers', link: '/docs/engineers' },
      { text: 'Reference', link: '/docs/' },
      { text: 'Tutorial', link: '/docs/tutorial/index.html', target: '_self' },
      { text: 'Playground', link: '/docs/playground/index.html', target: '_self' },
    ],
    sidebar: sidebar('en'),
  },
});
export { config as default };
