/** The secrets in a node's command and variables. No record has them, so a printed command asks for them. */
import { usage } from '../support/lab-error.ts';
import { placeholder, rememberArguments, rememberVariables } from '../support/secrets.ts';

interface SecretHolder {
  readonly program: { readonly kind: string; readonly argv?: readonly string[] };
  readonly env: Readonly<Record<string, string>>;
}

export function rememberSecretsOf({ program, env }: SecretHolder): void {
  // A test may have set a variable since the lab was loaded.
  for (const variables of [process.env, env]) rememberVariables(variables);
  rememberArguments(program.argv ?? []);
}

/** @throws LabError `usage` if a printed command was run without filling in its secrets */
export function rejectPlaceholders({ program, env }: SecretHolder): void {
  const alone = new RegExp(`(?:^|[=: ])${placeholder}(?:$|[@& ])`);
  const places = [
    ...(program.argv?.some((word) => alone.test(word)) === true ? ['the command'] : []),
    ...Object.keys(env).filter((name) => env[name] === placeholder),
  ];
  if (places.length > 0)
    throw usage(
      `Secrets are not stored. Replace "${placeholder}" with the real value in ${places.join(' and ')}.`,
    );
}
