import { expect, test } from '@jest/globals';
import { storeSchema } from '../../adapters/yaml/schema.ts';
import { statusSchema } from '../../formats/history/history.ts';
import { unreportedByAdapter } from './unreported.ts';

test('a store is asked for exactly the fields of a status that its YAML can have', () => {
  const fields = Object.keys(statusSchema.shape);
  const asked = fields.filter((field) => unreportedByAdapter(fields).message.split(/\W+/).includes(field));
  expect(asked).toEqual(fields.filter((field) => field in storeSchema.shape.status.unwrap().shape));
});
