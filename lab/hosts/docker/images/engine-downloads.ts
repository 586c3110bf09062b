/**
 * Finds what a Dockerfile makes the engine itself download. The engine does that in its machine's network, and not in
 * the build's. Whatever cannot be read with certainty counts as a download.
 */

/** The hosts from which the engine may pull any image. */
const imageRegistries = [
  ...['docker.io', 'index.docker.io', 'registry-1.docker.io', 'ghcr.io', 'quay.io', 'gcr.io'],
  ...['mcr.microsoft.com', 'public.ecr.aws', 'cgr.dev', 'registry.access.redhat.com'],
];

export interface EngineDownloads {
  /** The sources of `ADD` that may be URLs. */
  readonly urls: readonly string[];
  /** The images that may come from another host than a public registry. */
  readonly images: readonly string[];
}

export function engineDownloads(dockerfile: string): EngineDownloads {
  const escape = /^\s*#\s*escape\s*=\s*`/im.test(dockerfile) ? ['\\', '`'] : ['\\'];
  const instructions = escape.flatMap((character) => instructionsOf(dockerfile, character));
  const argumentsOf = (name: string): string[][] =>
    instructions.filter(([first]) => first?.toUpperCase() === name).map(([, ...words]) => words);
  const sources = argumentsOf('ADD').flatMap((words) =>
    withoutFlags(words).join(',').split(',').slice(0, -1),
  );
  const bases = argumentsOf('FROM').flatMap((words) => withoutFlags(words).slice(0, 1));
  const copied = argumentsOf('COPY')
    .flat()
    .flatMap((word) => /^--from=(.*)/.exec(word.replaceAll(/["'\\]/g, ''))?.[1] ?? []);
  const variables = argumentsOf('ARG').flat();
  const images = [...bases.map((image) => expanded(image, variables)), ...copied];
  return {
    urls: [...new Set(sources.filter((source) => /[:$\\]/.test(source)))],
    images: [...new Set(images.filter((image) => !isPublic(image)))],
  };
}

/** Engines differ in whether a doubled escape character continues a line, so such a line is read both ways. */
function instructionsOf(dockerfile: string, escape: string): string[][] {
  const text = dockerfile
    .replaceAll('\u0085', ' ')
    .split('\n')
    .filter((line) => !/^\s*(?:#|$)/.test(line))
    .join('\n');
  return [`\\${escape}`, `(?<!\\${escape})\\${escape}`]
    .flatMap((mark) => text.replaceAll(new RegExp(`${mark}[ \\t]*\\r*\\n`, 'g'), '').split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .map((words) => (/^onbu.ld$/i.test(words[0] ?? '') ? words.slice(1) : words));
}

function withoutFlags(words: readonly string[]): readonly string[] {
  const first = words.findIndex((word) => !/^--[\w=:$.{}/-]*$/.test(word));
  return first === -1 ? [] : words.slice(first);
}

/** Replaces each variable that has exactly one value. */
function expanded(image: string, variables: readonly string[]): string {
  const plain = variables.map((word) => word.replaceAll(/["']/g, ''));
  // The name of a variable can be computed too.
  if (plain.some((word) => /^[^=]*[$\\`]/.test(word))) return image;
  return image.replaceAll(/\$\{(\w+)\}|\$(\w+)/g, (whole, braced?: string, bare?: string) => {
    const prefix = `${braced ?? bare}=`;
    const [only, ...others] = new Set(plain.filter((word) => word.startsWith(prefix)));
    return only === undefined || others.length > 0 ? whole : only.slice(prefix.length);
  });
}

function isPublic(image: string): boolean {
  if (!/^\w[\w.:/@-]*$/.test(image)) return false;
  const [first = '', ...rest] = image.split('/');
  const isHost = rest.length > 0 && (/[.:A-Z]/.test(first) || first === 'localhost');
  return !isHost || imageRegistries.includes(first);
}
