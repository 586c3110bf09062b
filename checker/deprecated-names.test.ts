import { expect, test } from '@jest/globals';
import { etcd, kv, listAppend, multiRegister, priorityQueue, queue, set, stack } from './index.ts';

test.each([etcd, kv, listAppend, multiRegister, priorityQueue, queue, set, stack])(
  'the model %p has its output check under the released name too',
  (create) => {
    const model = create();
    expect(model.isValidOutput).toBeInstanceOf(Function);
    expect(model).toHaveProperty('isAnswer', model.isValidOutput);
    expect({ ...model }).not.toHaveProperty('isAnswer');
  },
);
