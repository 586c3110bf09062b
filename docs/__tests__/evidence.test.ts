/** Checks that the evidence describes this release, and agrees with the benchmark of real stores. */
import { expect, test } from '@jest/globals';
import { everyPage, readPage } from './testing/markdown.ts';

const pages = everyPage().filter((page) => page.startsWith('evidence/'));
const releases: string[] = readPage('../CHANGELOG.md').match(/(?<=^## )\d+\.\d+\.\d+/gm) ?? [];

/** Returns the hashes and releases of the lab in a text. A table's first cell may name another project's fix, or a mutant. */
function provenanceIn(text: string): string[] {
  const prose = text.replaceAll(/^\|[^|]*|https:\S+/gm, '');
  return [
    ...(prose.match(/\b[\da-f]{7,40}\b/g) ?? []),
    ...(text.match(/\d+\.\d+\.\d+/g) ?? []).filter((version) => releases.includes(version)),
    ...(text.match(/\b(?:earlier|older|previous|former) (?:version|release)/gi) ?? []),
  ];
}

test.each(pages)('%s names no commit or release of the lab', (page) => {
  expect(provenanceIn(readPage(page))).toEqual([]);
});

test('a commit or release of the lab would be noticed', () => {
  const text = '| etcd `72d62a1` | etcd 3.4.23 (48aedb47) | 0.9.0 found 3, like an earlier version |';
  expect(provenanceIn(text)).toEqual(['48aedb47', '0.9.0', 'earlier version']);
});

test('the minutes that a store takes are those of the benchmark', () => {
  const results = /^## Results\n[^#]*/m.exec(readPage('../bench/stores/README.md'))?.[0] ?? '';
  const minutes = [...results.matchAll(/\| (\d+) s +\|/g)].map(([, seconds]) =>
    Math.round(Number(seconds) / 60),
  );
  expect(readPage('evidence/README.md')).toContain(
    `**${Math.min(...minutes)} to ${Math.max(...minutes)} minutes**`,
  );
});
