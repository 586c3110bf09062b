/** Runs the same API and stream tests on the built-in proxy and on the real Toxiproxy. */
import { afterAll, beforeAll, describe } from '@jest/globals';
import { Api } from '../testdata/api.ts';
import { describeApi } from './toxiproxy-api.conformance.ts';
import { describeStreams, type Quirks } from './toxiproxy-streams.conformance.ts';
import type { ApiAddress } from '../toxiproxy-client.ts';

export type RunningProxy = ApiAddress & AsyncDisposable;

export function describeToxiproxy(name: string, start: () => Promise<RunningProxy>, quirks: Quirks): void {
  describe(name, () => {
    let proxy: RunningProxy;
    let api: Api;
    beforeAll(async () => {
      proxy = await start();
      api = new Api(proxy);
    });
    afterAll(async () => {
      await proxy[Symbol.asyncDispose]();
    });

    describe('its API', () => describeApi(() => api));
    describe('its streams', () => describeStreams(() => api, quirks));
  });
}
