/** What the lab found in one folder or upload of a student. */
import type { Manifest } from '../../../formats/manifest.ts';
import type { ManifestProblem } from './submission.ts';

export interface Reading {
  /** The folder for unpacked archives and collected loose files. */
  readonly staging: string;
}

export interface SubmittedWork {
  /** Whether the node is a starter or a skeleton without any code of the student. */
  readonly isUnchanged: boolean;
  /** A digest of the file with the Raft, or of the whole folder if the lab does not know that file. */
  readonly main: string;
  /** A digest of each of the student's source files. */
  readonly sources: ReadonlySet<string>;
}

export interface SubmissionFiles {
  /** The folder that is copied and built. */
  readonly directory: string;
  readonly digest: string;
  /**
   * The parsed manifest, or the reason why there is no usable one. A student's raft.go needs no manifest, and
   * `course` is then its folder.
   */
  readonly node: Manifest | { readonly course: string } | ManifestProblem;
  /**
   * The selected manifest or Raft file. The path includes any enclosing archives. Undefined if there is none.
   */
  readonly selectedFile: string | undefined;
  /** The candidates that were not selected, each with the reason if known. */
  readonly others: readonly string[];
  /** The unselected candidates that the student may have meant instead. */
  readonly rivals?: readonly string[];
  /** Set if the folder has a node. */
  readonly work?: SubmittedWork;
  /** Whether the lab made the project from a starter's own file. */
  readonly isCompleted?: boolean;
  /** True if the folder was read successfully and contains no implementation to grade. */
  readonly isEmpty: boolean;
}
