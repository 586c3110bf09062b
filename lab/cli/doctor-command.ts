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
import { suiting } from '../cluster/adapters/systems.ts';
import { nodeInWords } from './node-in-words.ts';
import { wrapLines } from './wrap-lines.ts';
import { interruptSignal } from './interrupt.ts';
import { labCommand } from '../support/lab-command.ts';
import { clusterOption } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, sameNode, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface DoctorOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly json: boolean;
}

const readyTimeoutMs = 10_000;

export function defineDoctor(command: Command, finish: (exitCode: number) => void): void {
  addSpeaksOption(addNodeOptions(command, 'examine'))
    .addOption(clusterOption())
    .option('--json', 'print the findings as JSON on standard output', false)
    .action(async (options: DoctorOptions) => finish(await doctor(options)));
}

async function doctor(options: DoctorOptions): Promise<number> {
  using interrupt = interruptSignal();
  const chosen = await chooseNode(options, say, interrupt.signal);
  const tell = options.json
    ? say
    : (line: string) => process.stdout.write(`${wrapLines(line, process.stdout)}\n`);
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, chosen, {
    runId: `doctor-${process.pid}-${Date.now().toString(36)}`,
    env: options.env,
    ...(await suiting(options.speaks)).times,
    readyTimeoutMs,
  });
  tell(`Examining ${nodeInWords(options, chosen.kind)}\n`);
  const checks = options.speaks === undefined ? undefined : checksOfSystems;
  const findings: CheckFinding[] = [];
  for await (const group of groupFindings(examine(cluster, { checks, signal: interrupt.signal }))) {
    findings.push(...group);
    if (!options.json) tell(renderTogether(group));
  }
  if (options.json) process.stdout.write(findingsToJson(findings));
  else
    tell(`\n${renderSummary(findings, [labCommand, 'test', ...sameNode(options, options.env)].join(' '))}`);
  tell(`Examined: ${nodeInWords(options, chosen.kind)}`);
  return exitCodeOf(findings);
}
