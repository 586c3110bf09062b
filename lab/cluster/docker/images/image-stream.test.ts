import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { followImage } from './image-stream.ts';

const following = (...events: readonly object[]) =>
  followImage(new Docker(), Readable.from(events.map((event) => `${JSON.stringify(event)}\n`)));

test.each([
  ['as older engines word it', { error: 'no such tag', errorDetail: { message: 'no such tag' } }, 'no such tag'],
  ['as newer ones do', { errorDetail: { message: 'no such tag' } }, 'no such tag'],
  ['beside an empty field of old', { error: '', errorDetail: { message: 'no such tag' } }, 'no such tag'],
['without a message', { errorDetail: { code: 1 } }, /engine/],
])('a failure is one, %s', async (_name, event, reason) => {
  await expect(following({ status: 'Pulling' }, event)).rejects.toThrow(reason);
}); // prettier-ignore

test('what an engine tells on its way is no failure', async () => {
  await following({ status: 'Pulling' }, { error: '', errorDetail: null }, { status: 'Done' });
});
