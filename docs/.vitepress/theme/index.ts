/** The default VitePress theme with system fonts, like the lab's reports, and with a running cluster on the home page. */
import type { Theme } from 'vitepress';
import defaultTheme from 'vitepress/theme-without-fonts';
import Layout from './layout.vue';

const theme: Theme = { extends: defaultTheme, Layout };
export { theme as default };
