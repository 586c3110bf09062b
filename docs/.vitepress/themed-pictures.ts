import type { MarkdownRenderer } from 'vitepress';

/** A `<picture>` follows only the system's theme. This replaces it with two images, of which the site's theme shows one. */
export function themePictures(md: MarkdownRenderer): void {
  md.core.ruler.before('block', 'themed-pictures', (state: { src: string }) => {
    state.src = state.src.replaceAll(
      /^<picture>\s*<source [^>]*srcset="([^"]+)"[^>]*>\s*<img src="([^"]+)"([^>]*)>\s*<\/picture>/gm,
      (_, dark: string, light: string, rest: string) => {
        const images = Object.entries({ light, dark }).map(
          ([theme, path]) => `<img class="only-${theme}" loading="lazy" src="./${path}"${rest}>`,
        );
        return `<p>${images.join('')}</p>`;
      },
    );
  });
}
