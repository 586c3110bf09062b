import { expect, test } from '@jest/globals';
import type { Item, Part } from '../grade/rubric/rubric.ts';
import { drillAdvice } from './drill-advice.ts';

const item = { name: 'starts', says: 'Starts and reports its status.' } as Item;
const part = { name: 'contract', items: [item] } as unknown as Part;

test('nodes that start but elect no leader get the next step instead of the item description', () => {
  const details = ['  contract  docs/contract.md#status', '  hint      Dial every peer.'];
  const finding = { property: 'one-leader', summary: 'The nodes elect one leader.', details };
  const text = drillAdvice(part, item, {
    state: 'lost',
    why: '',
    shown: [{ findings: [finding], remarks: [] }],
  });
  expect(text).toContain('Begin here: contract, starts');
  expect(text).toContain('Raft §5.2');
  expect(text).not.toContain(item.says);
  for (const detail of details) expect(text).toContain(detail);
  expect(text).toContain('docs/course/1-election.md');
});
