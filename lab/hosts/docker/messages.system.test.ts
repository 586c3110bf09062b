import { testMessages } from '../testing/messages.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { requireEngine } from './engine.ts';
import { prepareNodeImage } from './images/lab-images.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const describeContainers = await describeWithEngine();

describeContainers('in containers', () => {
  testMessages(createDockerCluster, async () => ({
    kind: 'image',
    image: await prepareNodeImage(await requireEngine(), () => undefined),
  }));
});
