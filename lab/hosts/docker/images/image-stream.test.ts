import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { followImage } from './image-stream.ts';

const following = (...events: readonly object[]) =>
  followImage(new Docker(), Readable.from(events.map((event) => `${JSON.stringify(event)}\n`)));

test.each([
  ['in the format of older engines', { error: 'no such tag', errorDetail: { message: 'no such tag' } }, 'no such tag'],
  ['in the format of newer engines', { errorDetail: { message: 'no such tag' } }, 'no such tag'],
  ['with an empty legacy field', { error: '', errorDetail: { message: 'no such tag' } }, 'no such tag'],
['without a message', { errorDetail: { code: 1 } }, /engine/],
])('rejects on an error event %s', async (_name, event, reason) => {
  await expect(following({ status: 'Pulling' }, event)).rejects.toThrow(reason);
}); // prettier-ignore

test('does not treat progress events as errors', async () => {
  await following({ status: 'Pulling' }, { error: '', errorDetail: null }, { status: 'Done' });
});
