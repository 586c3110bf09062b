/**
 * `make bench-logs`: measures the CPU time to check a stored run and write its reports, once with small node
 * logs and once with logs ten times as large. Exits with code 1 if the large logs take more than twelve times
 * as long. The first argument is the total size of the large logs in MiB. The second argument filters the
 * kinds of log by a substring of their name.
 */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { largeLogs } from '../../lab/formats/history/testdata/large-logs.ts';
import { costOfCheck, printRow } from './cost-of-check.ts';
import { home, median, temporaryDirectory } from '../support/session.ts';

const [mebibytes = '64', only = ''] = process.argv.slice(2);
const sizeRatio = 10;
const timeRatioMax = 12;
const repeats = 3;
const nodes = ['n1', 'n2', 'n3'];
/** The stored run to check. It is a failed run, because only then does the report quote the node logs. */
const storedRun = join(home, 'lab/formats/migrate/testdata/6d462f2c/runs/sim-stale-read');
const directory = temporaryDirectory('raft-lab-bench-logs');

function cpuSeconds(logOf: (bytes: number, node: string) => string, bytes: number): number {
  cpSync(storedRun, directory, { recursive: true });
  // Remove results.json, which names the violation that the simulator found. With the cause already known,
  // the lab would not search the node logs for one.
  rmSync(join(directory, 'results.json'));
  mkdirSync(join(directory, 'nodes'), { recursive: true });
  for (const node of nodes)
    writeFileSync(join(directory, 'nodes', `${node}.log`), logOf(bytes / nodes.length, node));
  const measure = (): number => costOfCheck(directory).seconds;
  return median(Array.from({ length: repeats }, measure));
}

const bytes = Number(mebibytes) * 2 ** 20;
printRow('CPU seconds', `${Number(mebibytes) / sizeRatio} MiB`, `${mebibytes} MiB`, 'ratio');
for (const [shape, logOf] of Object.entries(largeLogs).filter(([name]) => name.includes(only))) {
  const small = cpuSeconds(logOf, bytes / sizeRatio);
  const large = cpuSeconds(logOf, bytes);
  printRow(shape, small.toFixed(2), large.toFixed(2), (large / small).toFixed(1));
  if (!(large / small <= timeRatioMax)) process.exitCode = 1;
}
