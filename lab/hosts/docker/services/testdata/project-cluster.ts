import { join } from 'node:path';
import { chooseCluster, type Runnable } from '../../../choose-cluster.ts';
import type { Cluster } from '../../../../cluster/cluster.ts';
import { optionsOf } from '../../../testdata/options.ts';
import { diallingAdapter } from '../../testdata/dialling-adapter.ts';

/** Creates a cluster from a copy of `project`, which is inside `folder`. */
export async function createProjectCluster(runId: string, folder: string): Promise<Cluster> {
  const program: Runnable = {
    kind: 'compose',
    file: join(folder, 'project/compose.yaml'),
    services: ['seed', 'follower'],
    dataFolders: ['/data'],
  };
  const adapter = { ...diallingAdapter, ports: () => ({ client: 8080 }) };
  const spec = { program, adapter, cluster: 'auto', env: {} } as const;
  const { create, source } = await chooseCluster(spec, program, { logLine: () => undefined });
  return create({ ...optionsOf('n1', 'n2'), runId, source, logDirectory: folder, powerCuts: true });
}
