/** The default theme with system fonts, which the lab's reports also use. */
export { default } from 'vitepress/theme-without-fonts';
