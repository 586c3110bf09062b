/**
 * `node.json` records the node under test and its cluster, so that a run can be replayed. Secrets are left out,
 * and the user must supply them again for a replay.
 */
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { messageOf, usage } from '../../support/lab-error.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import { adapterNames } from '../../adapters/built-in-adapters.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { NodeSpec, Program } from '../../cluster/node-spec.ts';
import { ifPresent } from './if-present.ts';
import { isWithheld, redactArguments } from '../../support/secrets.ts';
import { currentMutant } from '../../formats/migrate/names.ts';

export const nodeFile = 'node.json';

export const nodeRecordSchema = z.strictObject({
  version: z.literal(1),
  cluster: z.enum(['docker', 'process']),
  node: z.discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('reference'),
      mutant: z.string().overwrite(currentMutant).optional(),
      variant: z.string().optional(),
    }),
    z.strictObject({
      kind: z.literal('command'),
      /** A secret is replaced with `***`. */
      argv: z.tuple([z.string()], z.string()),
      /** The working directory, since the command may contain relative paths. */
      directory: z.string(),
      /** The container image. Absent if the command ran as a local process. */
      image: z.string().optional(),
    }),
    z.strictObject({ kind: z.literal('image'), image: z.string() }),
    z.strictObject({
      kind: z.literal('compose'),
      file: z.string(),
      services: z.array(z.string()).readonly().optional(),
      setup: z.array(z.string()).readonly().optional(),
      ignoredServices: z.array(z.string()).readonly().optional(),
      dataFolders: z.array(z.string()).readonly().optional(),
      keepFiles: z.array(z.string()).readonly().optional(),
    }),
    /**
     * The folder of a student's Raft implementation for MIT's course. A replay rebuilds the node from this
     * folder.
     */
    z.strictObject({
      kind: z.literal('course'),
      folder: z.string(),
      hint: z.string().optional(),
      image: z.string().optional(),
    }),
  ]),
  /** The folder of the manifest from which the node was built. A replay builds it again. */
  project: z.string().optional(),
  /**
   * The adapter that translates requests to the node's own API: the name of a built-in adapter, or the path
   * of an adapter file. Absent if the node implements the lab's HTTP API directly.
   */
  speaks: z.string().optional(),
  /**
   * Set if the node ran in the simulator. `cluster` then applies only to commands that start real
   * nodes, such as `replay --shrink`.
   */
  simulated: z
    .strictObject({
      stalls: z.boolean(),
      reliable: z.boolean().exactOptional(),
      /** Set if the seed ordered the inputs that waited for a starter at the same time. */
      shufflesInputs: z.boolean().exactOptional(),
      /** Set if the reference node ran with checks of its internal state. */
      invariants: z.boolean().exactOptional(),
      /** The rules of harmless bugs that `verify` searched past. */
      ignoredRules: z.array(z.enum(raftRuleNames)).readonly().exactOptional(),
    })
    .optional(),
  /** Set if a scenario with separate clocks ran on real nodes. Without it, such a scenario ran in the simulator. */
  stepped: z.literal(true).optional(),
  env: z.record(z.string(), z.string()),
  /** The names of the environment variables whose values are not stored, because they look like secrets. */
  withheld: z.array(z.string()),
  /** Shows that a user's lab wrote this record into a folder (`signed-record.ts`). */
  signature: z.string().optional(),
});
export type NodeRecord = z.infer<typeof nodeRecordSchema>;

export function nodeRecord({
  spec,
  program,
  kind,
}: Pick<BuiltNode, 'spec' | 'program' | 'kind'>): NodeRecord {
  const { adapter, env } = spec;
  const entries = Object.entries(env);
  // Paths are absolute, since a replay may run in another directory.
  return {
    version: 1,
    cluster: kind,
    node: storedProgram(program),
    ...(spec.program.kind === 'project' && { project: resolve(spec.program.folder) }),
    // Only an adapter's name or path can be stored. An adapter object passed by a test is left out.
    ...(typeof adapter === 'string' && {
      speaks: adapterNames.includes(adapter) ? adapter : resolve(adapter),
    }),
    env: Object.fromEntries(entries.filter((entry) => !isWithheld(...entry))),
    withheld: entries.filter((entry) => isWithheld(...entry)).map(([name]) => name),
  };
}

function storedProgram(program: Program): NodeRecord['node'] {
  if (program.kind === 'command') return { ...program, argv: redactArguments(program.argv) };
  if (program.kind !== 'course') return program;
  const { folder, hint } = program;
  return { ...program, folder: resolve(folder), hint: hint === undefined ? undefined : resolve(hint) };
}

/** Returns a short description of the node under test. */
export function testedNode({ node }: NodeRecord): string {
  switch (node.kind) {
    case 'reference':
      return node.mutant ?? node.variant ?? 'reference';
    case 'command':
      return [node.argv.join(' '), ...(node.image === undefined ? [] : [node.image])].join(' in ');
    case 'image':
      return node.image;
    case 'compose':
      return node.file;
    case 'course':
      return node.folder;
  }
}

/** Returns the recorded node, in the same kind of cluster and without its secrets. */
export function recordedSpec({ node, cluster, speaks, env }: NodeRecord): NodeSpec {
  return { program: node, cluster, adapter: speaks, env };
}

/**
 * Reads a run's `node.json`. Returns undefined if the file is missing, as in runs stored by an earlier
 * release.
 * @throws LabError `usage` if the file is unreadable or invalid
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
      `${file} is not a valid node record. Specify the node with --cmd, --adapter, --course, --image, --reference or --mutant.`,
    );
  }
}
