/** Keeps the generated pages of the reference current. `make golden` rewrites them. */
import { test } from '@jest/globals';
import { markdownPage } from '../../bench/support/markdown-table.ts';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { commandsPage } from './testing/reference/commands.ts';
import { rulesPage } from './testing/reference/rules.ts';
import { scenariosPage } from './testing/reference/scenarios.ts';
import { testCasesPage } from './testing/reference/test-cases.ts';
import { generatedNote } from './testing/reference/text.ts';

const pages = {
  commands: commandsPage,
  rules: rulesPage,
  'test-cases': testCasesPage,
  scenarios: scenariosPage,
};

test.each(Object.entries(pages))('reference/%s.md agrees with the code', async (name, generate) => {
  const blocks = (await generate()).filter((block) => block.length > 0);
  expectGolden(markdownPage(generatedNote, ...blocks), new URL(`../reference/${name}.md`, import.meta.url));
});
