/**
 * Runs the scripts in `testdata/`. A line that starts with `>` is a command, the indented lines after it are
 * the expected output, and all other lines are commentary. A protocol change shows up as a diff in these
 * files. `GOLDEN=rewrite` regenerates them; commit the result only if you understand every changed line.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { ScriptedCluster } from '../testing/script.ts';

const directory = join(import.meta.dirname, 'testdata');

function replay(script: string): string {
  const cluster = new ScriptedCluster();
  const output: string[] = [];
  for (const line of script.split('\n')) {
    if (line.startsWith('  ')) continue;
    output.push(line);
    if (line.startsWith('> ')) output.push(...cluster.run(line.slice(2)).map((event) => `  ${event}`));
  }
  return output.join('\n');
}

describe('golden scripts', () => {
  const files = readdirSync(directory).filter((file) => file.endsWith('.txt'));
  test.each(files)('%s', (file) => {
    const path = join(directory, file);
    const script = readFileSync(path, 'utf8');
    const replayed = replay(script);
    if (process.env.GOLDEN === 'rewrite') writeFileSync(path, replayed);
    else expect(replayed).toBe(script);
  });
});
