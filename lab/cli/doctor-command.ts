import type { Command } from 'commander';
import {
  apiFailure,
  checksOfSystems,
  clusterToExamine,
  examine,
  exitCodeOf,
  findingsToJson,
  renderSummary,
  renderCheckLine,
  renderFinding,
  countFindings,
  type CheckFinding,
} from '../conformance/api/doctor.ts';
import { chooseNode } from '../course/choose-node.ts';
import { planOptionsForAdapter } from '../cluster/adapters/load-adapter.ts';
import { describeNode } from './describe-node.ts';
import { interruptSignal } from './interrupt.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { clusterOption } from './option-values.ts';
import { addNodeOptions, addAdapterOption, sameNode, type NodeOptions } from './run-options.ts';
import { logLine, printerFor, printLine } from './log-line.ts';
import { printCase, printFailure, verboseOption } from './print-failure.ts';

interface DoctorOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly json: boolean;
  readonly verbose: boolean;
}

const readyTimeoutMs = 10_000;

export function defineDoctor(command: Command, finish: (exitCode: number) => void): void {
  addAdapterOption(addNodeOptions(command, 'test'))
    .addOption(clusterOption())
    .option('--json', 'print the findings as JSON on standard output', false)
    .addOption(verboseOption())
    .action(async (options: DoctorOptions) => finish(await doctor(options)));
}

async function doctor(options: DoctorOptions): Promise<number> {
  using interrupt = interruptSignal();
  const chosen = await chooseNode(options, logLine, interrupt.signal);
  const print = printerFor(options.json);
  await using cleanup = new AsyncDisposableStack();
  const cluster = await clusterToExamine(cleanup, chosen, {
    runId: `doctor-${process.pid}-${Date.now().toString(36)}`,
    env: options.env,
    ...(await planOptionsForAdapter(options.adapter)).times,
    readyTimeoutMs,
  });
  print(`Testing the API of ${describeNode(options, chosen.kind)}`);
  const checks = options.adapter === undefined ? undefined : checksOfSystems;
  const findings: CheckFinding[] = [];
  for await (const finding of examine(cluster, { checks, signal: interrupt.signal })) {
    findings.push(finding);
    // Failures are logged in full, because the screen explains only the first one, and there is no report.
    const render = finding.outcome === 'fail' ? renderFinding : renderCheckLine;
    if (!options.json) printCase(render(finding), options);
  }
  const node = sameNode(options, options.env);
  const where = flag('--cluster', options.cluster === 'auto' ? undefined : options.cluster);
  const failure = apiFailure(findings, [labCommand, 'doctor', ...node, ...where].join(' '));
  if (options.json) printLine(findingsToJson(findings).trimEnd());
  else if (failure === undefined)
    print(`\n${renderSummary(findings, [labCommand, 'test', ...node].join(' '))}`);
  else {
    printCase(countFindings(findings), options);
    printFailure(failure);
  }
  // After a failure, the replay command names the node.
  if (failure === undefined) print(`Tested: ${describeNode(options, chosen.kind)}`);
  return exitCodeOf(findings);
}
