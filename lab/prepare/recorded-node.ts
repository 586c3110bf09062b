/** Decides which node replays a stored run or a reproducer. */
import { existsSync, readdirSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { adapterNames } from '../adapters/built-in-adapters.ts';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import {
  describeNode,
  namesProgram,
  nodeSpec,
  optionsOf,
  type NodeOptions,
  type NodeSpec,
} from '../cluster/node-spec.ts';
import { nodeOfAdapter } from '../prepare/adapter-program.ts';
import { isDockerfile, manifestName } from '../hosts/project/file-names.ts';
import { findNode } from '../prepare/find-node.ts';
import {
  nodeRecordSchema,
  readNodeRecord,
  recordedSpec,
  type NodeRecord,
} from '../results/run-store/node-record.ts';
import { readStoredResults } from '../results/run-store/stored-results.ts';
import { isHarmlessVariable, isTrusted } from '../results/run-store/signed-record.ts';
import { flag } from '../support/lab-command.ts';
import { isWithheld, mask, placeholder } from '../support/secrets.ts';
import { usage, type LabError } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { argumentsOf, printable, recordedCommand } from './show-record.ts';
import { nodeRecordInResults } from '../formats/migrate/results.ts';

/** The value of `--adapter` that turns off the recorded adapter. */
const noAdapter = 'none';

/**
 * Returns the recorded node, in which each option replaces only what it names: `--cmd ./fixed` keeps the recorded
 * adapter and environment. Without a record, the node is found as for any other command.
 * @param from the path of the run or reproducer
 * @throws LabError `usage` if the record is someone else's or lacks a secret, and the options do not make up for that
 */
export async function recordedNode(
  from: string,
  stored: NodeRecord | undefined,
  given: NodeOptions,
  logLine: (line: string) => void,
): Promise<NodeSpec> {
  if (given.folder !== undefined) return findNode(given, { acceptsLaterLab: true });
  const record =
    stored === undefined || isTrusted(stored, from)
      ? stored
      : await harmlessPart(from, stored, given, logLine);
  const recordedAdapter = isOwnProgram(given) || !namesProgram(given) ? record?.speaks : undefined;
  const adapter = given.adapter === noAdapter ? undefined : (given.adapter ?? recordedAdapter);
  const options = { ...given, adapter, env: { ...record?.env, ...given.env } };
  if (given.adapter === undefined && typeof adapter === 'string' && isAbsolute(adapter))
    requirePath(from, adapter, 'the adapter', '--adapter');
  const adapted =
    namesProgram(given) || given.adapter !== undefined ? await nodeOfAdapter(options) : undefined;
  if (adapted !== undefined) return adapted;
  if (namesProgram(given)) return nodeSpec(options);
  if (record === undefined) return nodeInThisFolder(from, options);
  requireSecrets(from, record, given);
  const { node, project } = record;
  const overrides = { adapter, env: options.env, cluster: given.cluster ?? record.cluster };
  if (project !== undefined && isProject(project)) {
    const image = node.kind === 'command' && overrides.cluster !== 'process' ? node.image : undefined;
    return findNode({ ...overrides, folder: project, image });
  }
  const recorded = optionsOf(recordedSpec(record));
  const hint = given.hint ?? recorded.hint;
  if (node.kind === 'command') requirePath(from, node.directory, 'a node in', '--cmd');
  if (node.kind === 'compose') requirePath(from, node.file, 'the Compose file', '--compose');
  if (node.kind === 'course') requirePath(from, node.folder, 'a node in', '--course');
  if (given.hint === undefined && hint !== undefined) requirePath(from, hint, 'the field map', '--hint');
  return nodeSpec({ ...recorded, ...overrides, hint });
}

function isProject(folder: string): boolean {
  try {
    return readdirSync(folder).some((name) => name === manifestName || isDockerfile(name));
  } catch {
    return false;
  }
}

/** Returns what a replay may take from a record that is not signed, provided that the options name the rest. */
async function harmlessPart(
  from: string,
  record: NodeRecord,
  given: NodeOptions,
  logLine: (line: string) => void,
): Promise<NodeRecord> {
  const { adapter } = given;
  const isNamed =
    namesProgram(given) || (isYamlAdapter(adapter) && (await nodeOfAdapter(given)) !== undefined);
  const hasAdapterFile = record.speaks !== undefined && !adapterNames.includes(record.speaks);
  if (!isNamed || (hasAdapterFile && adapter === undefined && isOwnProgram(given)))
    throw usage(
      [
        `${from} is not in an output folder that your Raft Lab wrote, so its ${isNamed ? 'adapter' : 'node'} is not started. It records:`,
        `  ${printable(recordedCommand(record))}`,
        `Name your own ${isNamed ? `with --adapter, or pass --adapter ${noAdapter}` : 'node'}. If you trust what is recorded, and the files that it names, add:`,
        `  ${printable(argumentsOf(record))}`,
      ].join('\n'),
    );
  const entries = Object.entries(record.env);
  const unused = entries.filter(([name]) => !isHarmlessVariable(name) && given.env?.[name] === undefined);
  if (unused.length > 0)
    logLine(
      `Note: ${from} is not in an output folder that your Raft Lab wrote, so its variables are not set. If you trust them, add: ${printable(unused.flatMap((entry) => flag('--env', entry.join('='))).join(' '))}`,
    );
  return { ...record, env: Object.fromEntries(entries.filter(([name]) => isHarmlessVariable(name))) };
}

/** Whether the options name a program to which the recorded adapter applies. */
function isOwnProgram({ cmd, image, compose, course }: NodeOptions): boolean {
  return (cmd ?? image ?? compose) !== undefined && course === undefined;
}

function requireSecrets(from: string, record: NodeRecord, { env = {} }: NodeOptions): void {
  const { node, project, withheld } = record;
  // A project's manifest has the whole command.
  const isRebuilt = project !== undefined && isProject(project);
  const isMasked = node.kind === 'command' && !isRebuilt && node.argv.some((word) => word.includes(mask));
  const missing = withheld.filter((name) => env[name] === undefined);
  if (!isMasked && missing.length === 0) return;
  const needed = isMasked
    ? argumentsOf({ ...record, project: undefined })
    : missing.flatMap((name) => flag('--env', `${name}=${placeholder}`)).join(' ');
  throw usage(
    `The node of ${from} needs secrets, which are not stored. Add these arguments, with the real values in place of "${placeholder}":\n  ${needed}`,
  );
}

/** Whether the options replace the recorded node. */
export function namesNode(given: NodeOptions): boolean {
  return given.folder !== undefined || namesProgram(given);
}

/** Unlike a reproducer, a run is about one node, so a project in the current folder never stands in for it. */
export async function nodeOfRun(
  run: string,
  record: NodeRecord | undefined,
  given: NodeOptions,
  logLine: (line: string) => void,
): Promise<NodeSpec> {
  if (record !== undefined || namesNode(given)) return recordedNode(run, record, given, logLine);
  const adapted = (given.adapter ?? noAdapter) === noAdapter ? undefined : await nodeOfAdapter(given);
  if (adapted === undefined) throw notRecorded(run);
  return adapted;
}

export async function recordOfRun(run: string): Promise<NodeRecord | undefined> {
  const record = await readNodeRecord(run);
  if (record !== undefined) return record;
  const results = await readStoredResults(run);
  return results && nodeRecordSchema.optional().parse(nodeRecordInResults(results));
}

async function nodeInThisFolder(from: string, options: NodeOptions): Promise<NodeSpec> {
  const spec = await findNode(options);
  if (spec.program.kind !== 'reference') return spec;
  throw notRecorded(from);
}

function notRecorded(from: string): LabError {
  return usage(
    `${from} does not record which node it tested. Specify the node with --cmd, --adapter, --course, --image, --reference or --mutant.`,
  );
}

/** A recorded path is usually missing if the file comes from another machine. */
function requirePath(from: string, path: string, what: string, flag: string): void {
  if (!existsSync(path))
    throw usage(
      `${from} refers to ${what} ${path}, which does not exist on this machine. Specify yours with ${flag}.`,
    );
}

/** Says what a stored file makes the lab start. */
export function recordedNotice(from: string, spec: NodeSpec): string {
  const { program, env } = spec;
  const variables = Object.entries(env).map(
    ([name, value]) => `${name}=${shellWord(isWithheld(name, value) ? placeholder : value)} `,
  );
  const folder = program.kind === 'command' ? `, started in ${program.directory}` : '';
  return printable(`Node recorded in ${from}: ${variables.join('')}${describeNode(spec)}${folder}`);
}
