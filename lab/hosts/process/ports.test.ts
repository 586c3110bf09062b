import { describe, expect, test } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { ephemeralPorts } from '../../os/proc.ts';
import { reservePorts } from './ports.ts';

const random = () => 0.5;

describe('ports', () => {
  test('are free and outside the ephemeral port range', async () => {
    using range = await reservePorts(36, undefined, random);
    const [first, last] = ephemeralPorts().range;
    expect(range.first + range.count - 1 < first || range.first > last).toBe(true);
    const servers = Array.from({ length: range.count }, (_, index) =>
      createServer().listen(range.first + index, '127.0.0.1'),
    );
    await Promise.all(servers.map((server) => once(server, 'listening')));
    for (const server of servers) server.close();
  });

  test('stay reserved until they are released', async () => {
    const first = await reservePorts(36, undefined, random);
    using second = await reservePorts(100, undefined, random);
    expect(second.first >= first.first + 36 || second.first + 100 <= first.first).toBe(true);
    await expect(reservePorts(10, first.first, random)).rejects.toMatchObject({
      code: 'port',
      message: expect.stringContaining(`ports ${first.first}-${first.first + 63} `),
    });
    first[Symbol.dispose]();
    using again = await reservePorts(10, first.first, random);
    expect(again.first).toBe(first.first);
  });

  test('avoid a port that is in use, and name it if it was requested', async () => {
    const free = await reservePorts(36, undefined, random);
    free[Symbol.dispose]();
    const server = createServer().listen(free.first + 7, '127.0.0.1');
    await once(server, 'listening');
    try {
      await expect(reservePorts(36, free.first, random)).rejects.toMatchObject({
        code: 'port',
        message: expect.stringContaining(`port ${free.first + 7} `),
      });
      using other = await reservePorts(36, undefined, random);
      expect(other.first).not.toBe(free.first);
    } finally {
      server.close();
    }
  });

  test('come from the reserved ports if all others are ephemeral', async () => {
    const range = [1_024, 65_535] as const;
    const reserved = [[15_000, 15_299]] as const;
    using found = await reservePorts(36, undefined, random, { range, reserved });
    expect(found.first).toBeGreaterThanOrEqual(15_000);
    expect(found.first + 36).toBeLessThanOrEqual(15_300);
    expect(found.host).toBe('127.0.0.1');
  });

  testOnLinux('a loopback address other than 127.0.0.1')(
    'are on 127.0.0.2 if all ports are ephemeral',
    async () => {
      const outgoing = { range: [1_024, 65_535], reserved: [] } as const;
      using found = await reservePorts(36, undefined, random, outgoing);
      expect(found.host).toBe('127.0.0.2');
      using requested = await reservePorts(36, 15_290, random, outgoing);
      expect(requested).toMatchObject({ host: '127.0.0.2', first: 15_290 });
    },
  );

  test.each([0, 1000, 65_530])('cannot start at %d', async (first) => {
    await expect(reservePorts(36, first, random)).rejects.toMatchObject({ name: 'LabError', code: 'port' });
  });
});
