/** Takes the screenshot of the tutorial's page: a failure, with its line marked in the editor. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { laptop, solutionOf, TutorialPage } from '../../lab/web/tutorial/testing/tutorial-page.ts';
import { loadTutorialSite } from '../../lab/cli/handout/tutorial-site.ts';
import { servePlayground, tutorialPath } from '../../lab/results/serve/playground-server.ts';

export async function photographTutorial(browser: Browser): Promise<void> {
  await using server = await servePlayground(
    '',
    { files: loadTutorialSite, pyodideFolder: () => undefined },
    0,
  );
  await using context = await browser.newContext({ viewport: laptop, deviceScaleFactor: 1.5 });
  context.setDefaultTimeout(120_000);
  const tab = await TutorialPage.open(context, `${server.url}${tutorialPath}#1.2`);
  const { line } = await tab.check(await solutionOf('typescript', '1.1'));
  if (line === undefined) throw new Error('The failure of step 1.2 has no line.');
  await tab.page.click('#line');
  await tab.page.locator('.marked-line').waitFor();
  await tab.page.locator('#live .leader').waitFor();
  await tab.page.screenshot({ path: join(import.meta.dirname, 'tutorial-page.png'), animations: 'disabled' });
}
