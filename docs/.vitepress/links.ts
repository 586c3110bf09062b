/**
 * The pages keep the links that they have in the repository. On the site, a link to a folder leads to its
 * README, and one to a file that is no page to the text of that file. A link that leads nowhere ends the build.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { MarkdownRenderer, SiteConfig } from 'vitepress';
import { escaped } from '../../lab/support/escape.ts';
import { htmlPage } from '../../lab/results/report/html-page.ts';

const root = resolve(import.meta.dirname, '../..');

interface Link {
  readonly href: string;
  /** Set if VitePress has no such page, so that the browser loads the file itself. */
  readonly target?: '_self';
}

/** Files and folders that are no pages, and that pages lead to. */
const linkedPaths = new Set<string>();

interface ParsedPage {
  readonly tokens: ReturnType<MarkdownRenderer['parse']>;
  readonly env: { readonly relativePath: string };
}

export function linksOfTheRepository(md: MarkdownRenderer): void {
  md.core.ruler.push('links-of-the-repository', ({ tokens, env }: ParsedPage) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.attrGet('href');
      if (token.type !== 'link_open' || href === null || token.attrGet('target') !== null) continue;
      const link = linkOnSite(href, env.relativePath);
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
  // The built page has the same name as the page that describes it, so it lies in a folder.
  if (target === 'docs/playground.html')
    return { href: `${path.replace(/\.html$/, '/index.html')}${hash}`, target: '_self' };
  if (existsSync(join(root, target, 'README.md')))
    return { href: `${path.replace(/\/$/, '')}/index.md${hash}` };
  if (path.endsWith('.md')) return { href: href.replace('README.md', 'index.md') };
  if (!existsSync(join(root, target))) throw new Error(`${page}: ${href} leads nowhere`);
  linkedPaths.add(target);
  return { href: `${path.replace(/\/$/, '')}.html`, target: '_self' };
}

const css = 'body{padding:1rem 2rem}pre{white-space:pre-wrap;overflow-wrap:anywhere}';

/** Writes the pages that show those files and folders. */
export async function showFiles({ outDir }: SiteConfig): Promise<void> {
  for (const path of linkedPaths) {
    const file = join(outDir, `${path}.html`);
    const isFolder = statSync(join(root, path)).isDirectory();
    const text = isFolder ? namesIn(path) : escaped(readFileSync(join(root, path), 'utf8'));
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, htmlPage(path, css, [`<main><h1>${path}</h1><pre>${text}</pre></main>`]));
  }
}

const namesIn = (folder: string): string =>
  readdirSync(join(root, folder))
    .filter((name) => !/^(\..*|dist|node_modules)$/.test(name))
    .map((name) =>
      name.endsWith('.md')
        ? `<a href="${basename(folder)}/${name.replace(/\.md$/, '.html')}">${name}</a>`
        : name,
    )
    .join('\n');
