import { expect, test } from '@jest/globals';
import { engineDownloads } from './engine-downloads.ts';

test.each([
  'FROM node:26-slim AS build\nADD --chown=node:node a.tgz b $HOME/\nFROM scratch\nCOPY --from=build /a /a',
  'ARG VERSION="3.15"\nFROM --platform=$BUILDPLATFORM python:${VERSION}-slim\nARG VERSION',
  'FROM raft-lab/node:latest\nCOPY --from=ghcr.io/astral-sh/uv:latest /uv /bin/\nADD ["a", "/b"]',
  'FROM alpine\n# ADD https://files.example/a /a\nRUN apk \\\n  add so:libc.so curl',
])('finds nothing in %j', (dockerfile) => {
  expect(engineDownloads(dockerfile)).toEqual({ urls: [], images: [] });
});

test.each([
  'ADD https://files.example/a /a',
  '\uFEFF add --chown=1:1 a https://files.example/a /a/\r\n',
  'ADD ["https://files.example/a","/a"]',
  'ADD ["https\\u003a//files.example/a", "/a"]',
  'ENV SOURCE=https://files.example/a\nADD $SOURCE /a',
  'A\\\n# a comment\n\nDD https://files.example/a \\ \r\n /a',
  '# escape=`\nRUN echo \\\nAD`\nD https://files.example/a /a',
  'RUN echo \\\\\nADD https://files.example/a /a',
  'ONBUILD ADD https://files.example/a /a',
])('finds the URL in %j', (dockerfile) => {
  expect(engineDownloads(dockerfile).urls).toHaveLength(1);
});

test.each([
  ['FROM images.example/base', 'images.example/base'],
  ['ARG TAG=5000/base\nFROM images:$TAG', 'images:5000/base'],
  ['ARG BASE=node\nARG BASE=images.example/base\nFROM $BASE', '$BASE'],
  ['FROM node\nCOPY --from="images.example/base" /a /a', 'images.example/base'],
])('finds the image in %j', (dockerfile, image) => {
  expect(engineDownloads(dockerfile).images).toEqual([image]);
});
