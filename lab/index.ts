/** The package's main module, for adapters in TypeScript (docs/reference/adapter.md). Tests use `raft-lab/testkit`. */
import './support/needs-node.ts';

export type {
  Adapter as BasicAdapter,
  FullAdapter as Adapter,
  LaunchSettings,
  NodeHandle,
} from './adapters/adapter.ts';
export { adapterFor } from './adapters/public-loader.ts';
export { LabError, type LabErrorCode } from './support/lab-error.ts';
