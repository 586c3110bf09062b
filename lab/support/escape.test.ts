import { expect, test } from '@jest/globals';
import { joined, markup, stacked, trusted } from './escape.ts';

test('text is escaped once, however deeply it is nested', () => {
  const items = ['<', `"'&`, 1].map((value) => markup`<li>${value}</li>`);
  expect(markup`<ul>${items}</ul>`.text).toBe('<ul><li>&lt;</li><li>&quot;&#39;&amp;</li><li>1</li></ul>');
});

test('parts and separators are escaped unless they are markup', () => {
  expect(joined(['<', markup`<b>`], '&').text).toBe('&lt;&amp;<b>');
  expect(joined(['<', '>'], markup`<br>`).text).toBe('&lt;<br>&gt;');
  expect(stacked([trusted('a>b'), markup`<hr>`]).text).toBe('a>b\n<hr>');
});

test('characters that XML forbids are replaced', () => {
  expect(markup`${'\u0000\u001b\ud800\n😀'}`.text).toBe('\ufffd\ufffd\ufffd\n😀');
});

test('data that looks like markup is not trusted', () => {
  // @ts-expect-error Only the functions of this module create `Markup`.
  expect(markup`${{ text: '<b>' }}`.text).not.toContain('<b>');
});
