import { expect, test } from '@jest/globals';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { allDelivered, lostTo } from '../../conformance/harness/delivery.ts';
import type { Harness } from '../../conformance/harness/harness.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

test('a leader that repairs logs only after a write fails only the test case for repairs', async () => {
  const names = ['follower-led-back', 'conflict-replaced', 'replaced-entries-stay-away'];
  const cases = names.flatMap(selectCases).map((testCase) => ({
    ...testCase,
    run(harness: Harness) {
      // n5 receives nothing until a client has sent a write.
      const write = harness.client.write.bind(harness.client);
      harness.peers.deliveryFilter = lostTo('n5');
      harness.client.write = (...args) => {
        harness.peers.deliveryFilter = allDelivered;
        return write(...args);
      };
      return testCase.run(harness);
    },
  }));
  const results = await runCasesInVirtualTime({ seed: 1, cases });
  expect(results.map(labelOf)).toEqual(['failed', 'passed', 'passed']);
  expect(results[0]).toMatchObject({ impact: { severity: 'harmless' } });
});
