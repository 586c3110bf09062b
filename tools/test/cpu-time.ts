/** The CPU time of a test file. Unlike its duration, this hardly depends on the files that run beside it. */
import { existsSync, readFileSync } from 'node:fs';
import type { TestResult } from '@jest/test-result';

export type TimedResult = TestResult & { readonly cpuSeconds?: number };

const ticksPerSecond = 100;

/** Counts this process, and on Linux the processes that it has waited for. Containers and daemons do not count. */
function usedSeconds(): number {
  const { user, system } = process.cpuUsage();
  if (!existsSync('/proc/self/stat')) return (user + system) / 1e6;
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  const [childrenUser = 0, childrenSystem = 0] = fields.slice(13, 15).map(Number);
  return (user + system) / 1e6 + (childrenUser + childrenSystem) / ticksPerSecond;
}

export async function withCpuTime(run: () => Promise<TestResult>): Promise<TimedResult> {
  const before = usedSeconds();
  const result = await run();
  return { ...result, cpuSeconds: Math.round((usedSeconds() - before) * 10) / 10 };
}
