import { expect, test } from '@jest/globals';
import { optionsOf } from '../../testdata/options.ts';
import { requireEngine } from '../engine.ts';
import { createNetworks } from '../networks.ts';
import { removeLabelled } from '../remove-labelled.ts';
import { describeWithEngine } from '../testing/test-engine.ts';
import { startToxiproxy } from '../toxiproxy-container.ts';
import { proxySources } from './proxy-image.ts';

const describeContainers = await describeWithEngine();

describeContainers('the image of the built-in proxy', (echoImage) => {
  test('works as a replacement for Toxiproxy', async () => {
    const engine = await requireEngine();
    const image = await proxySources(engine, () => undefined).builtIn();
    const runId = `built-in-${process.pid}`;
    try {
      const source = { kind: 'image', image: echoImage } as const;
      const options = { runId, source, logDirectory: '', ...optionsOf('n1') };
      const networks = await createNetworks(engine, options, { isVirtualMachine: false });
      const proxyLog = { write: () => undefined };
      const { toxiproxy } = await startToxiproxy({ engine, options, proxyImage: image, networks, proxyLog });
      await toxiproxy.createProxy({ name: 'a', listen: '127.0.0.1:7001', upstream: '127.0.0.1:7002' });
      expect(Object.keys(await toxiproxy.getAll())).toEqual(['a']);
    } finally {
      await removeLabelled(runId);
    }
  });
});
