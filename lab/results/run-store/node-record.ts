/**
 * `node.json` in a run's folder: the tested node and its cluster, so that the run can be replayed. Secrets
 * are not kept: an environment variable whose name looks secret is recorded by its name alone, and a replay
 * asks for it again.
 */
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { messageOf, usage } from '../../support/lab-error.ts';
import { systemNames } from '../../cluster/adapters/systems.ts';
import { argvOf, type ChosenCluster, type NodeChoice } from '../../cluster/choose-cluster.ts';
import { ifPresent } from './if-present.ts';

export const nodeFile = 'node.json';

export const nodeRecordSchema = z.strictObject({
  version: z.literal(1),
  cluster: z.enum(['docker', 'process']),
  node: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('reference'), mutant: z.string().optional() }),
    z.strictObject({
      kind: z.literal('command'),
      argv: z.tuple([z.string()], z.string()),
      /** The folder in which it was started, since a command may be relative to it. */
      directory: z.string(),
      /** The image in which it ran, unless it was a process. */
      image: z.string().optional(),
    }),
    z.strictObject({ kind: z.literal('image'), image: z.string() }),
    /** A Raft for MIT's course, which a replay builds again. */
    z.strictObject({
      kind: z.literal('course'),
      folder: z.string(),
      hint: z.string().optional(),
      image: z.string().optional(),
    }),
  ]),
  /** The system whose API the node has, or the file of its adapter, if it does not keep the contract itself. */
  speaks: z.string().optional(),
  env: z.record(z.string(), z.string()),
  /** Names of variables whose values were not kept. */
  withheld: z.array(z.string()),
});
export type NodeRecord = z.infer<typeof nodeRecordSchema>;

const secretName = /TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL|PRIVATE|API_?KEY|_KEY$|^KEY$/i;

/** Whether a variable's value is kept out of everything that is stored. */
export function isSecret(name: string): boolean {
  return secretName.test(name);
}

export function nodeRecord(
  choice: Omit<NodeChoice, 'cluster'>,
  { kind }: Pick<ChosenCluster, 'kind'>,
  env: Readonly<Record<string, string>>,
): NodeRecord {
  const entries = Object.entries(env);
  return {
    version: 1,
    cluster: kind,
    node: nodeOf(choice),
    // An adapter that a test brought as an object is in that test.
    ...(typeof choice.adapter === 'string' && { speaks: nameOfSystem(choice.adapter) }),
    env: Object.fromEntries(entries.filter(([name]) => !isSecret(name))),
    withheld: entries.map(([name]) => name).filter(isSecret),
  };
}

/** A file by its whole path, since a replay may begin elsewhere. */
function nameOfSystem(speaks: string): string {
  return systemNames.includes(speaks) ? speaks : resolve(speaks);
}

function nodeOf(choice: Omit<NodeChoice, 'cluster'>): NodeRecord['node'] {
  const { cmd, directory, image, mutant, course, hint } = choice;
  if (course !== undefined)
    return {
      ...{ kind: 'course', folder: resolve(course) },
      ...(hint !== undefined && { hint: resolve(hint) }),
      ...(image !== undefined && { image }),
    };
  if (cmd !== undefined) {
    const [program, ...args] = argvOf(cmd);
    const inside = image === undefined ? {} : { image };
    return { kind: 'command', argv: [program, ...args], directory: directory ?? process.cwd(), ...inside };
  }
  if (image !== undefined) return { kind: 'image', image };
  return { kind: 'reference', ...(mutant === undefined ? {} : { mutant }) };
}

/** The tested node, for people. */
export function testedNode({ node }: NodeRecord): string {
  switch (node.kind) {
    case 'reference':
      return node.mutant ?? 'reference';
    case 'command':
      return [node.argv.join(' '), ...(node.image === undefined ? [] : [node.image])].join(' in ');
    case 'image':
      return node.image;
    case 'course':
      return node.folder;
  }
}

/** The choice that runs the recorded node again, in the same kind of cluster. */
export function choiceOf({ speaks, ...record }: NodeRecord): NodeChoice {
  return { ...nodeChoiceOf(record), ...(speaks !== undefined && { adapter: speaks }) };
}

function nodeChoiceOf({ cluster, node }: Pick<NodeRecord, 'cluster' | 'node'>): NodeChoice {
  switch (node.kind) {
    case 'reference':
      return { cluster, mutant: node.mutant };
    case 'command':
      return { cluster, cmd: node.argv, directory: node.directory, image: node.image };
    case 'image':
      return { cluster, image: node.image };
    case 'course':
      return { cluster, course: node.folder, hint: node.hint, image: node.image };
  }
}

/**
 * The record of a stored run; undefined if there is none, as in folders of earlier versions.
 * @throws LabError `usage` if it cannot be read, or is not as the lab wrote it
 */
export async function readNodeRecord(directory: string): Promise<NodeRecord | undefined> {
  const file = join(directory, nodeFile);
  const text = await ifPresent(readFile(file, 'utf8')).catch((error: unknown) => {
    throw usage(`${file} cannot be read: ${messageOf(error)}. Make it readable, or remove it.`);
  });
  if (text === undefined) return undefined;
  try {
    return nodeRecordSchema.parse(JSON.parse(text));
  } catch {
    throw usage(
      `${file} is not as the lab wrote it. Say what to run with --cmd, --course, --image or --mutant.`,
    );
  }
}
