import { expect, test } from '@jest/globals';
import { excerpt } from './excerpt.ts';
import { rememberVariables } from './secrets.ts';

test.each([
  'GET /kv/a?token=hunter22&raw',
  '{"root_token": "hunter22","n":1}',
  '{"password":"a\\"hunter22"}',
  'ctl --admin-password hunter22 add',
  'Authorization: Bearer hunter22',
  'http://root:hunter22@n1/',
])('hides the credential in %s', (text) => {
  expect(excerpt(text)).toBe(text.replace(/(?:a\\")?hunter22/, '***'));
});

test('keeps keys, values and error texts', () => {
  const text = 'PUT /kv?key=a {"key":"a","value":"one"} 403 invalid token: expired';
  expect(excerpt(text)).toBe(text);
});

test('hides a known credential under any name, and before the text is cut', () => {
  rememberVariables({ 'x-store-token': 'open sesame', accept: 'text/plain' });
  expect(excerpt('/open%20sesame text/plain')).toBe('/*** text/plain');
  expect(excerpt('bad: open sesame', 10)).toBe('bad: ***');
});

test('cuts between characters, and can give the full length', () => {
  expect(excerpt('a😀b', 2)).toBe('a…');
  expect(excerpt('abcd', 2, true)).toBe('ab… (4 characters)');
  expect(excerpt('ab', 2, true)).toBe('ab');
});
