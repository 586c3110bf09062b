import type { Command } from 'commander';
import {
  checksOfSystems,
  clusterToExamine,
  examine,
  exitCodeOf,
  findingsToJson,
  renderSummary,
  renderTogether,
  groupFindings,
  type CheckFinding,
} from '../conformance/api/doctor.ts';
import { chooseNode } from '../course/choose-node.ts';
import { planOptionsForAdapter } from '../cluster/adapters/load-adapter.ts';
import { describeNode } from './describe-node.ts';
import { wrapLines } from './wrap-lines.ts';
import { interruptSignal } from './interrupt.ts';
import { labCommand } from '../support/lab-command.ts';
import { clusterOption } from './option-values.ts';
import { addNodeOptions, addAdapterOption, sameNode, type NodeOptions } from './run-options.ts';
import { logLine } from './log-line.ts';

interface DoctorOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly json: boolean;
}

const readyTimeoutMs = 10_000;

export function defineDoctor(command: Command, finish: (exitCode: number) => void): void {
  addAdapterOption(addNodeOptions(command, 'test'))
    .addOption(clusterOption())
    .option('--json', 'print the findings as JSON on standard output', false)
    .action(async (options: DoctorOptions) => finish(await doctor(options)));
}

async function doctor(options: DoctorOptions): Promise<number> {
  using interrupt = interruptSignal();
  const chosen = await chooseNode(options, logLine, interrupt.signal);
  const print = options.json
    ? logLine
    : (line: string) => process.stdout.write(`${wrapLines(line, process.stdout)}\n`);
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, chosen, {
    runId: `doctor-${process.pid}-${Date.now().toString(36)}`,
    env: options.env,
    ...(await planOptionsForAdapter(options.adapter)).times,
    readyTimeoutMs,
  });
  print(`Testing the API of ${describeNode(options, chosen.kind)}\n`);
  const checks = options.adapter === undefined ? undefined : checksOfSystems;
  const findings: CheckFinding[] = [];
  for await (const group of groupFindings(examine(cluster, { checks, signal: interrupt.signal }))) {
    findings.push(...group);
    if (!options.json) print(renderTogether(group));
  }
  if (options.json) process.stdout.write(findingsToJson(findings));
  else
    print(`\n${renderSummary(findings, [labCommand, 'test', ...sameNode(options, options.env)].join(' '))}`);
  print(`Tested: ${describeNode(options, chosen.kind)}`);
  return exitCodeOf(findings);
}
