/**
 * The style sheet and the script of the step-by-step view.
 * A bundle for a browser replaces it with a module that contains the same two strings.
 */
import { pageScript, styleSheets } from './page-script.ts';

export const viewerCss: string = styleSheets(
  'results/report/page/page.css',
  'results/report/page/story.css',
  'results/report/page/viewer.css',
);
export const viewerScript = (): string => pageScript('viewer');
