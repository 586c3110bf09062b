import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../support/lab-root.ts';
import { describeOlder, toolchains } from './toolchains.ts';

test.each([
  ['go', 'go: download go1.27.0: toolchain not available\ngo version go1.9.7 linux/amd64', '1.9.7'],
  ['go', 'go version go1.27.0 linux/amd64', undefined],
  ['java', 'Picked up JAVA_TOOL_OPTIONS: -Xmx512m\njavac 17.0.12', '17.0.12'],
  ['java', 'javac 1.8.0_412', '1.8.0'],
  ['java', 'javac 25', undefined],
  ['python', 'Python 3.14.2', '3.14.2'],
  ['python', 'Python 3.15.0', undefined],
  ['python', 'sh: 1: python3: not found', undefined],
  ['rust', 'rustc 1.99.0 (0123abc 2026-10-01)', '1.99.0'],
  ['rust', 'rustc 1.101.0-nightly', undefined],
  ['typescript', 'v24.3.0', '24.3.0'],
  ['typescript', 'undefined', undefined],
] as const)('in %s, %j shows the older version %s', (language, output, older) => {
  const { name, required } = toolchains[language];
  const both: unknown = expect.stringMatching(`${name} ${older}.*${name} ${required}`);
  expect(describeOlder(toolchains[language], output)).toEqual(older && both);
});

const { go, java, python, rust, typescript } = toolchains;

test.each([
  ['go/README.md', `Go ${go.required} or newer`],
  ['go/go.mod', `\ngo ${go.required}.0\n`],
  ['go/raft-lab.json', `"golang:${go.required}"`],
  ['java/README.md', `JDK ${java.required} or newer`],
  ['java/raft-lab.json', `javac --release ${java.required} `],
  ['java/raft-lab.json', `"eclipse-temurin:${java.required}"`],
  ['java/Dockerfile', `FROM eclipse-temurin:${java.required}\n`],
  ['python/README.md', `Python ${python.required} or newer`],
  ['rust/README.md', `Rust ${rust.required} or newer`],
  ['rust/Cargo.toml', `rust-version = "${rust.required}"`],
  ['typescript/Dockerfile', `FROM node:${typescript.required}-`],
])("the starters' %s has %j", (path, text) => {
  expect(readFileSync(join(labRoot, 'examples/starters', path), 'utf8')).toContain(text);
});
