/** Maps the numbers in instrumented code back to the student's source. A built module contains its map. */
import * as z from 'zod';

const sourceLine = { file: z.string(), line: z.int() };

/** The key-value lab had Get, Put and Append until 2024. Since then it has Get, and a Put with a version. */
export const serviceApis = ['append', 'versioned'] as const;
export type ServiceApi = (typeof serviceApis)[number];

export const sourceMapSchema = z.object({
  /** The import path of the student's package. The file names in its stack traces begin with it. */
  packagePath: z.string(),
  /** The paths of the student's files, relative to `packagePath`. */
  files: z.array(z.string()),
  /** Set for a key-value service, whose `packagePath` is the parent of its packages. `raft` is one of those. */
  service: z.object({ api: z.enum(serviceApis), raft: z.string() }).optional(),
  /** The files as the student wrote them. */
  sources: z.array(z.object({ path: z.string(), name: z.string().optional(), text: z.string() })),
  /** The places that call the package `bridge/schedule`. Site number n is at index n - 1. */
  sites: z.array(z.object({ ...sourceLine, kind: z.enum(['lock', 'unlock', 'call', 'send', 'go', 'loop']) })),
  blocks: z.array(z.object({ ...sourceLine, endLine: z.int() })),
});

export type SourceMap = z.infer<typeof sourceMapSchema>;
