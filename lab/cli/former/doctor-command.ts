/** `doctor`, the former name of `verify --stage api --keep-going`, with its own JSON format. */
import type { Command } from 'commander';
import { commandFor, describeNode, type NodeOptions } from '../../cluster/node-spec.ts';
import {
  countFindings,
  findingsToJson,
  renderCheckLine,
  renderFinding,
  renderSummary,
} from '../../conformance/api/doctor.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { findNode } from '../../prepare/find-node.ts';
import { openResultsFolder } from '../../hosts/project/own-folders.ts';
import { apiStage } from '../../conformance/api/api-stage.ts';
import { asRequired, exitCodeOf } from '../../stages/result.ts';
import { interruptSignal } from '../interrupt.ts';
import { logLine, printerFor, printLine } from '../log-line.ts';
import { clusterOption } from '../option-values.ts';
import { printCase, printFailure, testedLine, verboseOption } from '../print-failure.ts';
import { addAdapterOption, addFolderArgument, addNodeOptions, addOutOption } from '../run-options.ts';
import { testbedOf } from '../../stages/testbed/testbed-of.ts';

interface DoctorOptions extends NodeOptions {
  readonly out?: string;
  readonly json: boolean;
  readonly verbose: boolean;
}

export function defineDoctor(command: Command, finish: (exitCode: number) => void): void {
  addOutOption(addAdapterOption(addNodeOptions(addFolderArgument(command), 'test')))
    .addOption(clusterOption())
    .option('--json', 'print the findings as JSON on standard output', false)
    .addOption(verboseOption())
    .action(async (folder: string | undefined, options: DoctorOptions) =>
      finish(await doctor({ ...options, folder })),
    );
}

async function doctor(options: DoctorOptions): Promise<number> {
  const spec = await findNode(options, { command: 'verify' });
  const out = await openResultsFolder(options.out);
  using interrupt = interruptSignal();
  const context = { out, logLine, signal: interrupt.signal };
  const node = await buildNode(spec, { ...context, prefersContainers: true });
  const print = printerFor(options.json);
  print(
    `Testing the API of ${describeNode(spec)}, ${node.kind === 'docker' ? 'in three containers' : 'as three processes'}`,
  );
  const result = await apiStage(await testbedOf(node), context, {
    onFinding(finding) {
      // Failures are logged in full, because the screen explains only the first one.
      const render = finding.outcome === 'failed' ? renderFinding : renderCheckLine;
      if (!options.json) printCase(render(finding), options);
    },
  });
  const { findings } = result.evidence;
  const exitCode = exitCodeOf(asRequired(result));
  if (options.json) printLine(findingsToJson(findings, exitCode).trimEnd());
  else if (result.screen === undefined)
    print(`\n${renderSummary(findings, exitCode, commandFor('test', spec))}`);
  else {
    printCase(countFindings(findings), options);
    printFailure(result.screen);
  }
  if (options.json || result.screen === undefined) print(testedLine(spec, 'verify'));
  return exitCode;
}
