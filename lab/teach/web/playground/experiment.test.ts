import { expect, test } from '@jest/globals';
import { Experiment } from './experiment.ts';
import { defaultSetup } from './setup.ts';

test('reports a failed action, but ignores a repeated one', async () => {
  const experiment = new Experiment(defaultSetup);
  try {
    experiment.do({ do: 'isolate', node: 'n1' });
    experiment.do({ do: 'isolate', node: 'n1' });
    await expect(experiment.runTo(1e8)).resolves.toBeUndefined();
    experiment.do({ do: 'kill', node: 'n9' });
    await expect(experiment.runTo(2e8)).rejects.toThrow(/kill.*n9/);
  } finally {
    experiment.end();
  }
});
