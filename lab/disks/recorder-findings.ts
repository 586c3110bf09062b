/** What the control experiments of `supervisor/recorder-control.ts` have shown about each node under test. */
import type { NodeId } from '../formats/history/history.ts';
import type { RecorderSkip } from './recording.ts';

/** Plain data that is equal for all clusters of one program. */
export interface ProgramIdentity {
  readonly source: object;
  readonly env: Readonly<Record<string, string>>;
}

export interface RecorderFindings {
  /** Whether each node has started under the recorder, or has failed its first start with and without it. */
  readonly starts: Map<NodeId, 'recorded' | 'neither-way'>;
  /** Set once the recorder has kept a node from starting. Later clusters do not use the recorder. */
  skip?: RecorderSkip;
  /** Whether the node rejects every directory that the recorder has rebuilt. */
  rejectsRebuilt?: Promise<boolean>;
}

const findings = new Map<string, RecorderFindings>();

/** Returns the findings that this process's clusters share if they run the same program. */
export function recorderFindings({ source, env }: ProgramIdentity): RecorderFindings {
  const key = JSON.stringify([source, env]);
  const found = findings.get(key) ?? { starts: new Map() };
  findings.set(key, found);
  return found;
}
