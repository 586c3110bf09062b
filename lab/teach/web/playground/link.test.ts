import { expect, test } from '@jest/globals';
import { parseLink, linkTo, type LinkTarget } from './link.ts';
import { defaultSetup } from './setup.ts';

test.each<LinkTarget>([
  { scenario: 'figure-8' },
  { scenario: 'figure-8', atMs: 1_200 },
  { mutant: 'votes-twice', seed: 12 },
  {
    setup: { ...defaultSetup, rate: 10 },
    acts: [
      { atMs: 620.5, act: { do: 'write', node: 'n1', key: 'x', value: 'ü & 100%' } },
      { atMs: 700, act: { do: 'cut', link: ['n1', 'clients'], oneWay: true } },
    ],
    atMs: 900,
  },
])('round-trips %j through a link', (linked) => {
  const link = linkTo(linked);
  expect(link).toMatch(/^#[\x21-\x7e]+$/);
  expect(parseLink(link)).toEqual(linked);
});

test('a link from an earlier release still opens its scenario or its mutant', () => {
  expect(parseLink('#scene=figure-8&at=5')).toEqual({ scenario: 'figure-8', atMs: 5 });
  expect(parseLink('#mutant=reads-alone&seed=1')).toEqual({ mutant: 'stale-reads', seed: 1 });
});

test.each([
  '',
  '#',
  '#scenario',
  '#mutant=votes-twice',
  '#mutant=a&seed=-1',
  '#made=%7B',
  '#made=[]',
  '#scenario=a&at=soon',
])('rejects the invalid link %s', (link) => expect(parseLink(link)).toBeUndefined());
