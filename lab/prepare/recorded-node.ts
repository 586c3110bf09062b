/** Decides which node replays a stored run or a reproducer. */
import { existsSync, statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import {
  describeNode,
  isSecret,
  namesProgram,
  nodeSpec,
  optionsOf,
  type NodeOptions,
  type NodeSpec,
} from '../cluster/node-spec.ts';
import { nodeOfAdapter } from '../prepare/adapter-program.ts';
import { manifestName } from '../hosts/project/file-names.ts';
import { findNode } from '../prepare/find-node.ts';
import { readNodeRecord, recordedSpec, type NodeRecord } from '../results/run-store/node-record.ts';
import { readStoredResults } from '../results/run-store/stored-results.ts';
import { usage, type LabError } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';

/** The value of `--adapter` that turns off the recorded adapter. */
const noAdapter = 'none';

/**
 * Returns the recorded node, in which each option replaces only what it names: `--cmd ./fixed` keeps the recorded
 * adapter and environment. Without a record, the node is found as for any other command.
 * @param from the path of the run or reproducer, for messages
 */
export async function recordedNode(
  from: string,
  record: NodeRecord | undefined,
  given: NodeOptions,
): Promise<NodeSpec> {
  if (given.folder !== undefined) return findNode(given, { acceptsLaterLab: true });
  const isOwnProgram =
    (given.cmd ?? given.image ?? given.compose) !== undefined && given.course === undefined;
  const recordedAdapter = isOwnProgram || !namesProgram(given) ? record?.speaks : undefined;
  const adapter = given.adapter === noAdapter ? undefined : (given.adapter ?? recordedAdapter);
  const options = { ...given, adapter, env: { ...record?.env, ...given.env } };
  if (given.adapter === undefined && typeof adapter === 'string' && isAbsolute(adapter))
    requirePath(from, adapter, 'the adapter', '--adapter');
  const adapted =
    namesProgram(given) || given.adapter !== undefined ? await nodeOfAdapter(options) : undefined;
  if (adapted !== undefined) return adapted;
  if (namesProgram(given)) return nodeSpec(options);
  if (record === undefined) return nodeInThisFolder(from, options);
  const missing = record.withheld.filter((name) => options.env[name] === undefined);
  if (missing.length > 0)
    throw usage(
      `The node of ${from} needs ${missing.join(', ')} in its environment, but secrets are not stored. Pass them again: ${missing.map((name) => `--env ${name}=…`).join(' ')}.`,
    );
  const { node, project } = record;
  const overrides = { adapter, env: options.env, cluster: given.cluster ?? record.cluster };
  if (project !== undefined && existsSync(join(project, manifestName))) {
    const image = node.kind === 'command' && overrides.cluster !== 'process' ? node.image : undefined;
    return findNode({ ...overrides, folder: project, image });
  }
  // A committed reproducer meets its node at another path in every checkout.
  const folder = project ?? (node.kind === 'course' ? node.folder : undefined);
  if (
    folder !== undefined &&
    !existsSync(folder) &&
    statSync(from, { throwIfNoEntry: false })?.isFile() === true
  ) {
    const here = await findNode(options, { acceptsLaterLab: true });
    if (here.program.kind !== 'reference') return here;
  }
  const recorded = optionsOf(recordedSpec(record));
  const hint = given.hint ?? recorded.hint;
  if (node.kind === 'command') requirePath(from, node.directory, 'a node in', '--cmd');
  if (node.kind === 'compose') requirePath(from, node.file, 'the Compose file', '--compose');
  if (node.kind === 'course') requirePath(from, node.folder, 'a node in', '--course');
  if (given.hint === undefined && hint !== undefined) requirePath(from, hint, 'the field map', '--hint');
  return nodeSpec({ ...recorded, ...overrides, hint });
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
): Promise<NodeSpec> {
  if (record !== undefined || namesProgram(given)) return recordedNode(run, record, given);
  const adapted = (given.adapter ?? noAdapter) === noAdapter ? undefined : await nodeOfAdapter(given);
  if (adapted === undefined) throw notRecorded(run);
  return adapted;
}

export async function recordOfRun(run: string): Promise<NodeRecord | undefined> {
  return (await readNodeRecord(run)) ?? formerSimulatedRecord(run);
}

/** Earlier releases named the simulated reference node only in `results.json`. */
async function formerSimulatedRecord(run: string): Promise<NodeRecord | undefined> {
  const { cluster, node = '', replay } = (await readStoredResults(run)) ?? {};
  if (cluster !== 'sim' || !node.startsWith('reference-core') || typeof replay !== 'string') return undefined;
  const [mutant, variant] = [/ --mutant (\S+)/, / --variant (\S+)/].map((flag) => flag.exec(replay)?.[1]);
  return {
    version: 1,
    cluster: 'process',
    node: { kind: 'reference', mutant, variant },
    simulated: { stalls: false, invariants: true },
    env: {},
    withheld: [],
  };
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

/** Says exactly what a stored file makes the lab start, since the file may come from someone else. */
export function recordedNotice(from: string, spec: NodeSpec): string {
  const { program, env } = spec;
  const variables = Object.entries(env).map(
    ([name, value]) => `${name}=${shellWord(isSecret(name) ? '…' : value)} `,
  );
  const folder = program.kind === 'command' ? `, started in ${program.directory}` : '';
  return `Node recorded in ${from}: ${variables.join('')}${describeNode(spec)}${folder}`;
}
