/**
 * The site's sidebar, grouped by audience. Each page is listed under the text of its main heading. The
 * Chinese sidebar lists only translated pages.
 */
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { DefaultTheme } from 'vitepress';

export type Language = 'en' | 'zh';

const root = resolve(import.meta.dirname, '../..');

const groups: readonly (Readonly<Record<Language, string>> & { readonly pages: readonly string[] })[] = [
  {
    en: 'Getting started',
    zh: '开始',
    pages: ['README.md', 'docs/{systems,trouble,variables}.md'],
  },
  {
    en: 'Students',
    zh: '学生',
    pages: [
      'docs/course/README.md',
      'docs/course/[0-9]*.md',
      'docs/course/mit.md',
      'docs/playground.md',
      'docs/trace.md',
      'docs/raft.md',
      'examples/starters/STAGES.md',
      'examples/starters/*/README.md',
      'examples/{mit,python}/README.md',
    ],
  },
  {
    en: 'Instructors',
    zh: '教师',
    pages: [
      'docs/course/instructor.md',
      'docs/grading.md',
      'docs/submissions.md',
      'docs/grading-{machines,reference}.md',
      'docs/serve.md',
      'examples/{class*,hostile}/README.md',
    ],
  },
  {
    en: 'Engineers',
    zh: '工程师',
    pages: [
      'docs/contract.md',
      'docs/adapter.md',
      'docs/hashicorp-raft.md',
      'examples/own-api/README.md',
      'docs/rules.md',
      'docs/reproducers.md',
      'docs/reproducer-examples.md',
      'docs/reproducer-format.md',
      'docs/rpc.md',
      'docs/ci.md',
      'docs/expected-failures.md',
      'docs/jest.md',
      'examples/ci/README.md',
      'docs/plan.md',
      'examples/plans/README.md',
      'docs/found.md',
      'docs/reports.md',
      'docs/{results,results-reference,history}.md',
      'docker/README.md',
    ],
  },
  {
    en: 'Measurements',
    zh: '测量',
    pages: ['docs/{power,rules-power,mutants,variants}.md', 'bench/results/checker.md'],
  },
  {
    en: 'The checker',
    zh: '检查器',
    pages: ['checker/README.md', 'checker/docs/*.md'],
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
