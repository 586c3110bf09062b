import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { testWith } from '../../lab/support/testing/test-with.ts';

testWith('go')("the driver of etcd's checker passes go vet", () => {
  const { status, stderr } = spawnSync('go', ['vet', '-C', join(import.meta.dirname, 'etcd'), './...'], {
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr });
});
