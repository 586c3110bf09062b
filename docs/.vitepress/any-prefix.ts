/**
 * Makes the site work under any URL prefix. VitePress supports only one fixed base path, so the site is built
 * with a placeholder as its base path. Each page replaces the placeholder with a path that it computes from
 * its own URL.
 */
import { dirname, relative } from 'node:path';
import type { SiteConfig, UserConfig } from 'vitepress';

export const base = '/site-base/';

const scriptPlugins: NonNullable<UserConfig['vite']>['plugins'] = [
  {
    name: 'any-prefix',
    enforce: 'pre',
    transform(code, id, options) {
      if (options?.ssr === true) return null;
      // The search index is a single string that contains the URLs of all pages. Replace the placeholder base
      // path in it at run time.
      if (id.startsWith('/@localSearchIndex') && code.includes(base))
        return `${code}.replaceAll("${base}",siteBase)`;
      return code.replaceAll('import.meta.env.BASE_URL', 'siteBase');
    },
  },
];

export const anyPrefix: NonNullable<UserConfig['vite']> = {
  plugins: scriptPlugins,
  experimental: {
    renderBuiltUrl(file, { hostType, ssr }) {
      if (ssr) return undefined;
      return hostType === 'js' ? { runtime: `siteBase+${JSON.stringify(file)}` } : { relative: true };
    },
  },
};

/**
 * Replaces the placeholder base path in a page with a relative path. Also adds an inline script that turns
 * the relative links into absolute ones when the page loads. Otherwise client-side navigation would break
 * them, because it changes the current URL but leaves the links in the DOM.
 */
export function withRuntimeBase(html: string, file: string, { outDir }: SiteConfig): string {
  const up = `${relative(dirname(file), outDir) || '.'}/`;
  const script = [
    `siteBase=new URL("${up}",location).pathname`,
    '__VP_SITE_DATA__.base=siteBase',
    'for(const link of document.querySelectorAll("a[href^=\'.\']"))link.href=link.href',
  ].join(';');
  return html.replaceAll(base, up).replace('</body>', `<script>${script}</script></body>`);
}
