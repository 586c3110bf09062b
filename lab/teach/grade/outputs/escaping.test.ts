/** Text from nodes and users appears on every page as text, and cannot change the structure of the page. */
import { expect, test } from '@jest/globals';
import { pagesWith } from './testdata/all-pages.ts';

const hostile = pagesWith(`"'><hostile>&`);
const harmless = pagesWith('harmless');

/** Returns the tags of a page with the names of their attributes, once each. */
function structureOf(page: string): Set<string> {
  const tags = page.replaceAll(/<(script|style)\b.*?<\/\1>/gs, '').match(/<[^>]*>/g) ?? [];
  return new Set(tags.map((tag) => tag.replaceAll(/="[^"]*"/g, '')));
}

test.each(Object.keys(hostile))('%s', (name) => {
  const [page = '', plain = ''] = [hostile[name], harmless[name]];
  expect(page).toContain('&quot;&#39;&gt;&lt;hostile&gt;&amp;');
  expect(structureOf(page)).toEqual(structureOf(plain));
  // The lab's own tags are neither escaped nor lost in a conversion to a string.
  expect(plain).not.toMatch(/&lt;\/|\/&gt;|&amp;\w+;|\[object Object\]/);
});
