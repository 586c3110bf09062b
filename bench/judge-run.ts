/** Checks a stored run, writes its reports, and prints the CPU seconds used, excluding module loading. */
import { join } from 'node:path';
import { storedInfo } from '../lab/cli/report.ts';
import { readHistory } from '../lab/formats/history/read-history.ts';
import { readStoredPlan } from '../lab/formats/plan/read-plan-file.ts';
import { checkRun } from '../lab/stages/check-run.ts';

const [directory = ''] = process.argv.slice(2);
const plan = await readStoredPlan(join(directory, 'plan.json'));
const { events } = await readHistory(join(directory, 'history.jsonl'));
const info = await storedInfo(directory, events);
const before = process.cpuUsage();
await checkRun({ plan, history: events }, info);
const { user, system } = process.cpuUsage(before);
process.stdout.write(`${(user + system) / 1e6}\n`);
