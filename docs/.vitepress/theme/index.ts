/**
 * The default VitePress theme without its web fonts. The site thus uses system fonts, like the lab's HTML
 * reports.
 */
export { default } from 'vitepress/theme-without-fonts';
