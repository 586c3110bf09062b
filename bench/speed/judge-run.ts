/** Checks a stored run, writes its reports, and prints the `Cost` as JSON, excluding module loading. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { storedInfo } from '../../lab/cli/report.ts';
import { readHistory } from '../../lab/formats/history/read-history.ts';
import { readStoredPlan } from '../../lab/formats/plan/read-plan-file.ts';
import { checkRun } from '../../lab/stages/check-run.ts';

const [directory = ''] = process.argv.slice(2);
const [before, bytesBefore] = [process.cpuUsage(), process.memoryUsage.rss()];
const plan = await readStoredPlan(join(directory, 'plan.json'));
const { events, rest } = await readHistory(join(directory, 'history.jsonl'));
const info = await storedInfo(directory, events);
await checkRun({ plan, history: events, rest }, info);
const { user, system } = process.cpuUsage(before);
const mebibytes = (peakKibibytes() * 1_024 - bytesBefore) / 2 ** 20;
process.stdout.write(`${JSON.stringify({ seconds: (user + system) / 1e6, mebibytes })}\n`);

/** On Linux, `maxRSS` starts at the size of the parent process. */
function peakKibibytes(): number {
  if (process.platform !== 'linux') return process.resourceUsage().maxRSS;
  return Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
}
