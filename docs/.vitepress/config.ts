/** The documentation site, which `make site` builds from the repository's Markdown files. */
import { defineConfig, type DefaultTheme } from 'vitepress';
import { colourVariables } from '../../lab/explain/diagram/palette.ts';
import { logo } from '../../lab/results/report/html-page.ts';
import { anchorOf } from '../../lab/support/anchor.ts';
import { anyPrefix, base, withRuntimeBase } from './any-prefix.ts';
import { rewriteRepositoryLinks, writeFilePages } from './links.ts';
import { chineseNavigation, englishNavigation } from './navigation.ts';
import { pageOnSite, pagesFolder, playground, tutorial } from './paths.ts';
import { search } from './search.ts';
import { themePictures } from './themed-pictures.ts';

const zh: DefaultTheme.Config = {
  ...chineseNavigation,
  outline: { label: '本页目录' },
  docFooter: { prev: '上一页', next: '下一页' },
  darkModeSwitchLabel: '外观',
  sidebarMenuLabel: '菜单',
  returnToTopLabel: '回到顶部',
};

/** What the site adds to some pages. GitHub would show it as a table if it were in their front matter. */
const pageSettings: readonly (readonly [RegExp, object])[] = [
  // The pseudocode and the output in the labs have 100 columns, which do not fit beside the outline.
  [/learn\/\d/, { aside: false }],
  [/^docs\/learn\/(?:index|browser)/, { opens: { text: 'Open the tutorial', href: `/${tutorial}` } }],
  [/^docs\/zh\/learn\/(?:index|browser)/, { opens: { text: '打开教程', href: `/${tutorial}` } }],
  [/^docs\/learn\/playground/, { opens: { text: 'Open the playground', href: `/${playground}` } }],
  [/^docs\/zh\/learn\/playground/, { opens: { text: '打开模拟器', href: `/${playground}` } }],
  [/^docs\/index/, { sidebar: false, next: false }],
];

const config = defineConfig({
  title: 'Raft Lab',
  description: 'Jepsen-style fault injection for Raft',
  base,
  head: [
    // An empty icon prevents the browser from requesting a favicon.
    ['link', { rel: 'icon', href: 'data:,' }],
    ['style', {}, `:root{${colourVariables(0)}}:root.dark{${colourVariables(1)}}`],
  ],
  srcDir: pagesFolder,
  rewrites: pageOnSite,
  cacheDir: '../.cache/vitepress',
  vite: { ...anyPrefix, publicDir: '../files', build: { target: 'es2022' } },
  markdown: {
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    languageAlias: { jsonlines: 'jsonl' },
    anchor: { slugify: anchorOf },
    config: (md) => void md.use(rewriteRepositoryLinks).use(themePictures),
  },
  transformPageData: ({ relativePath, frontmatter }) => ({
    frontmatter: { ...frontmatter, ...pageSettings.find(([pages]) => pages.test(relativePath))?.[1] },
  }),
  transformHtml: (html, file, { siteConfig }) => withRuntimeBase(html, file, siteConfig),
  buildEnd: writeFilePages,
  locales: {
    root: { label: 'English', lang: 'en' },
    'docs/zh': { label: '中文', lang: 'zh', themeConfig: zh },
  },
  themeConfig: {
    siteTitle: `${logo.text}Raft Lab`,
    search: { provider: 'local', options: search },
    // Switching the language opens that language's home page, because not every page is translated.
    i18nRouting: false,
    ...englishNavigation,
  },
});
export { config as default };
