import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../../support/lab-root.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { readChapters, readGuide } from './chapters.ts';

const steps = await readSteps();
const neighbours = { docs: '*.html', playground: 'playground.html' };

const ofTerminal =
  /raft-lab|\bverify\b|\bcurl\b|^\$ |<code>--|Ctrl-C|terminal|终端|README|your node's folder|文件夹|store\//gim;
const fileNames = /\b\w+\.(?:py|ts|go|rs|java|sh|json)\b(?<!plumbing\/index\.ts)/g;

test.each(['en', 'zh'] as const)(
  'no chapter in %s names a command or a file of a starter',
  async (locale) => {
    const { sections } = await readChapters(steps, locale, neighbours);
    const named = sections.flatMap(({ id, title, html, outcome }) =>
      [ofTerminal, fileNames, /<!--/g]
        .flatMap((words) => [title, html, outcome].join('\n').match(words) ?? [])
        .map((word) => `${id}: ${word}`),
    );
    expect(sections.length).toBeGreaterThan(steps.length);
    expect(named).toEqual([]);
  },
);

test.each(['typescript', 'python'] as const)('the guide to %s names no command', async (language) => {
  const guide = await readGuide(language, [], neighbours);
  expect(guide).toContain('HEARTBEAT_MS');
  expect(guide.match(ofTerminal)).toBeNull();
});

test("a chapter for the terminal names none of the page's controls", async () => {
  const pages = (await readdir(join(labRoot, 'docs/learn'))).filter((name) => /^\d-/.test(name));
  expect(pages).toHaveLength(6);
  for (const path of pages.flatMap((page) => [`docs/learn/${page}`, `docs/zh/learn/${page}`])) {
    const shown = (await readFile(join(labRoot, path), 'utf8')).replaceAll(/<!--[^]*?-->/g, '');
    expect([path, shown.match(/editor|button|Run my node|编辑器|按钮|运行我的节点/g)]).toEqual([path, null]);
  }
});
