import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { programControl } from './program-control.ts';

test.each([
  ['./run', '#!/usr/bin/env ruby\r\n', 'an empty program for ruby'],
  ['"./run" --fast', '#! /opt/ruby -w\n', 'an empty program for /opt/ruby'],
  ['./run', '#!/bin/sh\n', 'a shell script'],
  ['./run', '#!./venv/bin/python\n', 'a shell script'],
  ['./run', '#!/opt/ruby;false\n', 'a shell script'],
  [' ', '#!/opt/ruby\n', 'a shell script'],
])('the control for the command %j with the script %j is %s', async (command, script, name) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-control-'));
  await writeFile(join(folder.path, 'run'), script);
  expect(await programControl({ name: 'Ada', command }, folder.path)).toMatchObject({ name });
});
