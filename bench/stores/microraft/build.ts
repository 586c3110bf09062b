/** Builds the server in src/ on the released MicroRaft, with a script that starts it. */
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../lab/support/shell-word.ts';
import { run } from '../../support/session.ts';
import type { Release } from '../install.ts';

export const microRaftVersion = '0.9';
const artifacts = [
  `io.microraft:microraft:${microRaftVersion}`,
  'org.slf4j:slf4j-api:2.0.13',
  'org.slf4j:slf4j-simple:2.0.13',
];
/** The settings of a small service. Without UsePerfData, a killed JVM leaves no file in /tmp. */
const jvmFlags = '-Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData';

export function microRaftServer(): Release {
  const source = join(import.meta.dirname, 'src');
  const files = readdirSync(source).map((file) => join(source, file));
  const inputs = [...artifacts, jvmFlags, ...files.toSorted().map((file) => readFileSync(file, 'utf8'))];
  return {
    name: `microraft-${microRaftVersion}-${hash('sha256', inputs.join('\n')).slice(0, 12)}`,
    remedy: 'Install Maven and a JDK 25 or newer.',
    install(folder) {
      const [bin, classes, lib] = [join(folder, 'bin'), join(folder, 'classes'), join(folder, 'lib')];
      for (const artifact of artifacts)
        run('mvn', ['--quiet', 'dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${lib}`]);
      run('javac', ['--release', '25', '-cp', `${lib}/*`, '-d', classes, ...files]);
      const script = `#!/bin/sh\nexec java ${jvmFlags} -cp ${shellWord(`${classes}:${lib}/*`)} Main "$@"\n`;
      mkdirSync(bin);
      writeFileSync(join(bin, 'microraft-server'), script, { mode: 0o755 });
    },
  };
}
