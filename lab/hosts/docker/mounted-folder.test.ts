import { expect, test } from '@jest/globals';
import { mountedFolder } from './mounted-folder.ts';
import { mockEngine } from './testdata/engine-mock.ts';

test.each([
  ['name=selinux', ['label=disable']],
  ['name=apparmor', []],
])('turns labels off only if they would hide the folder (%s)', async (option, expected) => {
  await using mock = await mockEngine(() => ({ SecurityOptions: [option] }));
  expect((await mountedFolder(mock.engine, import.meta.dirname, '/node')).SecurityOpt).toEqual(expected);
});
