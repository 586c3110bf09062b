import { expect, test } from '@jest/globals';
import { upgradeText } from './upgrade.ts';

const combination = `let a = follower
kill a
heal
restart
let behind = minority except leader a
isolate behind
write before
let ahead = minority except behind a
isolate ahead
heal behind
write after
read-back
`;

test.each(['', '# a node crashes; then it restarts\n', '# Every majority needs a for this write.\n'])(
  'the lines decide whether a file is a saved combination, and not the comment %j',
  (comment) => {
    const own = `${comment}isolate n1\nkill n1\nheal\nrestart`;
    expect(upgradeText(own)).toBe(own);
    expect(upgradeText(comment + combination)).toContain('\ntry heal\n');
  },
);
