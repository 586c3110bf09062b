/**
 * The navigation bar, and a sidebar for each section. The lists in docs/README.md and docs/reference/README.md give
 * the pages and their order. A Chinese sidebar links to the English page where there is no translation.
 */
import { readFileSync } from 'node:fs';
import { dirname, join, matchesGlob } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { pageOnSite, playground, root, siteFiles, tutorial } from './paths.ts';

interface Group {
  readonly text: string;
  readonly entries: readonly { readonly text: string; readonly page: string }[];
}

const read = (page: string): string => readFileSync(join(root, page), 'utf8');
const linkTo = (page: string): string => `/${pageOnSite(page).replace(/(index)?\.md$/, '')}`;
const titleOf = (page: string): string => (/^# (.*)$/m.exec(read(page))?.[1] ?? page).replaceAll('`', '');

/** Returns a group for each heading of a table of contents. */
function groupsIn(contents: string): Group[] {
  const [, ...parts] = read(contents).split(/^## /m);
  return parts.map((part) => ({
    text: part.slice(0, part.indexOf('\n')),
    entries: [...part.matchAll(/^- \[(.*?)\]\((.*?)\)/gm)].map(([, text = '', path = '']) => ({
      text,
      page: join(dirname(contents), path),
    })),
  }));
}

function groupOf(text: string, ...patterns: string[]): Group {
  const pages = patterns.flatMap((pattern) => [...siteFiles].filter((path) => matchesGlob(path, pattern)));
  return { text, entries: pages.map((page) => ({ text: titleOf(page), page })) };
}

interface Section {
  readonly en: string;
  readonly zh: string;
  /** The other folders that show the section's sidebar, and what each adds to it. */
  readonly alsoAt?: Readonly<Record<string, readonly Group[]>>;
}

const table: readonly Section[] = [
  { en: 'Start', zh: '入门' },
  {
    en: 'Learn',
    zh: '学习',
    alsoAt: { '/examples/starters/': [groupOf('Starters', 'examples/starters/*/README.md')] },
  },
  { en: 'Test', zh: '测试', alsoAt: { '/examples/': [groupOf('Examples', 'examples/*/README.md')] } },
  { en: 'Teach', zh: '教学' },
  { en: 'Reference', zh: '参考' },
  {
    en: 'Evidence',
    zh: '证据',
    alsoAt: { '/bench/': [groupOf('Benchmarks', 'bench/results/*.md', 'bench/*/README.md')] },
  },
  {
    en: 'Project',
    zh: '项目',
    alsoAt: {
      '/checker/': [groupOf('The checker', 'checker/docs/*.md')],
      '/docs/adr/': [groupOf('Decisions', 'docs/adr/0*.md')],
      '/': [],
    },
  },
];

const sections = table.map((section) => {
  const folder = section.en.toLowerCase();
  const listed = groupsIn('docs/README.md').filter(
    ({ text, entries }) => text === section.en && entries.length > 0,
  );
  return { ...section, folder, groups: listed.length > 0 ? listed : groupsIn(`docs/${folder}/README.md`) };
});

const sidebarGroup = (group: Group): DefaultTheme.SidebarItem => ({
  text: group.text,
  items: group.entries.map(({ text, page }) => ({ text, link: linkTo(page) })),
});

function translationOf(page: string): string | undefined {
  const path = join('docs/zh', page.replace(/^docs\//, ''));
  return siteFiles.has(path) ? path : undefined;
}

const apps = (text: string, tutorialText: string, playgroundText: string): DefaultTheme.NavItem => ({
  text,
  items: [
    { text: tutorialText, link: `/${tutorial}`, target: '_self' },
    { text: playgroundText, link: `/${playground}`, target: '_self' },
  ],
});

export const englishNavigation: DefaultTheme.Config = {
  nav: [
    ...sections.map(({ en, folder }) => ({
      text: en,
      link: `/docs/${folder}/`,
      activeMatch: `^/docs/${folder}/`,
    })),
    apps('Try it', 'Tutorial', 'Playground'),
  ],
  sidebar: Object.fromEntries(
    sections.flatMap(({ folder, groups, alsoAt }) =>
      Object.entries({ [`/docs/${folder}/`]: [], ...alsoAt }).map(([path, more]) => [
        path,
        [...groups, ...more].map(sidebarGroup),
      ]),
    ),
  ),
};

const chineseSections = sections.map(({ zh, folder, groups }) => {
  const entries = groups.flatMap((group) => group.entries);
  const index = `docs/${folder}/README.md`;
  const items = entries.map(({ text, page }) => {
    const translation = translationOf(page);
    return {
      text: translation === undefined ? text : titleOf(translation),
      link: linkTo(translation ?? page),
    };
  });
  return { text: zh, path: `/docs/zh/${folder}/`, link: linkTo(translationOf(index) ?? index), items };
});

export const chineseNavigation: DefaultTheme.Config = {
  nav: [
    ...chineseSections.map(({ text, path, link }) => ({ text, link, activeMatch: `^${path}` })),
    apps('试一试', '在线教程', '模拟器'),
  ],
  sidebar: Object.fromEntries(chineseSections.map(({ text, path, items }) => [path, [{ text, items }]])),
};
