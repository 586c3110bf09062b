import { expect, test } from '@jest/globals';
import { InitOutput } from './init-output.ts';

test('finds the report wherever the stream is split, and passes on output that only resembles one', async () => {
  const printed = 'text \x1e0000 137 0\n\x1ewithout a line end';
  for (let split = 0; split < printed.length + 40; split += 1) {
    let log = '';
    const output = new InitOutput({ write: (chunk) => (log += chunk.toString()) });
    const { nextEnd } = output;
    const bytes = Buffer.from(`${printed}${output.marker} 137 1 2\n`);
    output.write(bytes.subarray(0, split));
    output.write(bytes.subarray(split));
    expect(await nextEnd).toEqual({
      code: 137,
      signal: 'SIGKILL',
      isOutOfMemory: true,
      hasReachedLimit: true,
    });
    expect(log).toBe(printed);
    expect(output.nextEnd).not.toBe(nextEnd);
  }
});
