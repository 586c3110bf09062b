/**
 * Rewrites the links in the repository's Markdown files so that they work on the site. A link to a folder
 * opens the folder's README. A link to a non-Markdown file opens a generated page with the file's text. A
 * broken link fails the build.
 */
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import type { MarkdownRenderer, SiteConfig } from 'vitepress';
import { joined, markup, type Markup } from '../../lab/support/escape.ts';
import { htmlPage } from '../../lab/results/report/html-page.ts';
import { pageOnSite, root, siteFiles, tutorial } from './paths.ts';
import { isWithheld } from './solutions.ts';

/** A link with one of these titles opens the program itself. Outside the site, it leads to a page about it. */
const programs: Readonly<Record<string, string>> = {
  'Open the tutorial': tutorial,
  打开教程: tutorial,
};

interface Link {
  readonly href: string;
  /**
   * Set if the target is not a VitePress page, so that the browser loads it without the client-side router.
   */
  readonly target?: '_self';
}

/** The linked files and folders that are not Markdown pages. */
const linkedPaths = new Set<string>();

interface ParsedPage {
  readonly tokens: ReturnType<MarkdownRenderer['parse']>;
  readonly env: { readonly relativePath: string };
}

export function rewriteRepositoryLinks(md: MarkdownRenderer): void {
  md.core.ruler.push('links-of-the-repository', ({ tokens, env }: ParsedPage) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.attrGet('href');
      if (token.type !== 'link_open' || href === null || token.attrGet('target') !== null) continue;
      const program = programs[token.attrGet('title') ?? ''];
      const link: Link =
        program === undefined
          ? linkOnSite(href, env.relativePath)
          : { href: relative(dirname(env.relativePath), program), target: '_self' };
      token.attrSet('href', link.href);
      if (link.target !== undefined) token.attrSet('target', link.target);
    }
  });
}

function linkOnSite(href: string, page: string): Link {
  const [path = '', anchor] = href.split('#');
  if (path === '' || /^[a-z]+:/.test(href)) return { href };
  const hash = anchor === undefined ? '' : `#${anchor}`;
  const target = join(dirname(page), path).replace(/\/$/, '');
  const file = siteFiles.has(join(target, 'README.md')) ? join(target, 'README.md') : target;
  if (file.endsWith('.md')) return { href: relative(dirname(page), pageOnSite(file)) + hash };
  if (!siteFiles.has(target) && namesIn(target).length === 0)
    throw new Error(`${page}: the target of the link ${href} does not exist, or git does not track it`);
  linkedPaths.add(target);
  return { href: `${path.replace(/\/$/, '')}.html`, target: '_self' };
}

const css = 'pre{white-space:pre-wrap;overflow-wrap:anywhere}';

/** Writes an HTML page for each linked file or folder in `linkedPaths`. */
export async function writeFilePages({ outDir }: SiteConfig): Promise<void> {
  for (const path of linkedPaths) {
    const file = join(outDir, `${path}.html`);
    const text = siteFiles.has(path) ? textOf(path) : listFolder(path);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(
      file,
      htmlPage({
        title: path,
        heading: { headline: path },
        css,
        body: [markup`<main><pre>${text}</pre></main>`],
      }),
    );
  }
}

const textOf = (path: string): string =>
  isWithheld(path) ? 'This site is built without solutions.' : readFileSync(join(root, path), 'utf8');

function namesIn(folder: string): string[] {
  const below = [...siteFiles].filter((path) => path.startsWith(`${folder}/`));
  return [...new Set(below.map((path) => path.slice(folder.length + 1).replace(/\/.*/, '')))];
}

const listFolder = (folder: string): Markup =>
  joined(
    namesIn(folder)
      .filter((name) => !name.startsWith('.'))
      .map((name) =>
        name.endsWith('.md')
          ? markup`<a href="${basename(folder)}/${name.replace(/\.md$/, '.html')}">${name}</a>`
          : name,
      ),
    '\n',
  );
