import type { Manifest } from '../../../../formats/manifest.ts';
import type { Toolchain } from '../../../../hosts/project/toolchains.ts';

/** A known-good submission. If it does not build or start, the machine is at fault. */
export interface ControlSubmission {
  /** A phrase such as "the unchanged starter in Java". */
  readonly name: string;
  readonly manifest: Manifest;
  /** Set if the control is no node, but prints this text and exits. */
  readonly prints?: string;
  /** Set for a starter that runs on this machine's toolchain. */
  readonly toolchain?: Toolchain;
  /** Writes the control's files into an empty folder. */
  write(folder: string): void;
}
