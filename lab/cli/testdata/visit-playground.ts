/** Runs `raft-lab playground figure-8` without a display, and requests the address that it prints. */
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { expect } from '@jest/globals';

export async function expectPlayground(program: string, options: SpawnOptions): Promise<void> {
  const child = spawn(program, ['playground', 'figure-8'], {
    ...options,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(child, 'close');
  try {
    const link = await new Promise<URL>((resolve, reject) => {
      let output = '';
      child.stderr.on('data', (chunk) => {
        output += String(chunk);
        const [address] = /http:\/\/127\S+(?=\s)/.exec(output) ?? [];
        if (address !== undefined) resolve(new URL(address));
      });
      closed.then(() => reject(new Error(`the playground did not start:\n${output}`)), reject);
    });
    const get = async (path: string): Promise<string> => (await fetch(new URL(path, link))).text();
    expect(link.hash).toBe('#scenario=figure-8');
    expect((await get('/')).includes('figure-8-held')).toBe(true);
    for (const folder of ['learn', 'zh/learn'])
      expect(await get(`${folder}/2-replication.md`)).toMatch(/^# /);
    const tutorial = await get('tutorial/');
    const [, worker = ''] = /"checkWorker":"([^"]+)"/.exec(tutorial) ?? [];
    expect((await get(`tutorial/${worker}`)).includes('old-votes-elect-nobody')).toBe(true);
    expect(await get('learn/browser.md')).toMatch(/^# /);
  } finally {
    child.kill('SIGTERM');
    await closed;
  }
}
