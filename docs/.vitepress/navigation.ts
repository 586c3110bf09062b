/**
 * The site's sidebar: the guides, and then the reference by topic, as in docs/README.md. Each page is listed
 * under the text of its main heading. The Chinese sidebar lists only translated pages.
 */
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { DefaultTheme } from 'vitepress';

export type Language = 'en' | 'zh';

const root = resolve(import.meta.dirname, '../..');

const groups: readonly (Readonly<Record<Language, string>> & { readonly pages: readonly string[] })[] = [
  {
    en: 'Guides',
    zh: '指南',
    pages: ['README.md', 'docs/learn/README.md', 'docs/teach/README.md', 'docs/test/README.md'],
  },
  { en: 'Setup', zh: '安装', pages: ['docs/{systems,trouble,variables}.md', 'docker/README.md'] },
  {
    en: 'Learning Raft',
    zh: '学习 Raft',
    pages: ['docs/course/*.md', 'docs/{browser,playground,raft}.md'],
  },
  {
    en: 'Connecting a node',
    zh: '接入节点',
    pages: [
      'docs/{contract,rpc,trace}.md',
      'docs/reference/simulation-protocol.md',
      'docs/reference/yaml-adapter.md',
      'docs/reference/membership.md',
      'docs/{client-program,compose}.md',
      'docs/reference/adapter.md',
    ],
  },
  {
    en: 'Testing',
    zh: '测试',
    pages: [
      'docs/reference/verify.md',
      'docs/reference/conformance.md',
      'docs/{crash-points,scenarios,plan,damage,workloads}.md',
      'docs/test/jest.md',
      'docs/reference/grading.md',
    ],
  },
  {
    en: 'Results',
    zh: '结果',
    pages: [
      'docs/reference/results.md',
      'docs/reference/reproducers.md',
      'docs/{expected-failures,history}.md',
    ],
  },
  {
    en: 'What the lab finds',
    zh: '检测能力',
    pages: [
      'docs/{evidence,found,variants}.md',
      'bench/results/{mutants,power,rules-power}.md',
      'bench/mutation/README.md',
      'bench/tutorial-mutation/README.md',
    ],
  },
  {
    en: 'Examples',
    zh: '示例',
    pages: ['examples/*/README.md', 'examples/starters/*/README.md'],
  },
  {
    en: 'The checker',
    zh: '检查器',
    pages: ['checker/README.md', 'checker/docs/*.md', 'bench/results/checker.md'],
  },
  {
    en: 'The project',
    zh: '项目',
    pages: ['{ARCHITECTURE,CONTRIBUTING,CHANGELOG}.md', 'docs/adr/*.md', 'node/mutants/README.md'],
  },
];

/** Returns the path of a page's translation, which has the same name under `docs/zh`. */
const translated = (page: string): string => `docs/zh/${page.replace(/^docs\//, '')}`;

export function sidebar(language: Language): DefaultTheme.SidebarItem[] {
  const sections = groups.map(({ [language]: text, pages }) => ({
    text,
    items: pages
      .map((page) => (language === 'en' ? page : translated(page)))
      .flatMap((pattern) => globSync(pattern, { cwd: root }).sort())
      .map((page) => ({ text: titleOf(page), link: `/${page.replace(/(README)?\.md$/, '')}` })),
  }));
  return sections.filter(({ items }) => items.length > 0);
}

function titleOf(page: string): string {
  const [, title = page] = /^# (.*)$/m.exec(readFileSync(join(root, page), 'utf8')) ?? [];
  return title.replaceAll('`', '');
}
