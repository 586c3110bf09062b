/**
 * Finds the functions and statements of a Go file. It accepts any text, and leaves syntax errors to the compiler.
 *
 * go/ast would need a helper program, built and started before each build of a student's code. It would also have to
 * give exactly these statements in this order: `instrument.ts` numbers its sites by them, and a seed's stalls, and so
 * replays and grades, depend on the sites.
 */
import { token } from './go-source.ts';

export interface Token {
  readonly text: string;
  /** The offset in the file. */
  readonly at: number;
  readonly line: number;
}

export interface Statement {
  /** The offset at which the statement begins, including its labels. */
  readonly start: number;
  /**
   * The tokens without labels and without the bodies of function literals. For `if`, `for`, `switch` and
   * `select`, these are the tokens before the body.
   */
  readonly tokens: readonly Token[];
  /** The opening brace of the body of such a statement. */
  readonly body: Token | undefined;
  /** The tokens of each `case` of a `switch` or `select`, up to the colon. */
  readonly cases: readonly (readonly Token[])[];
}

interface GoFunction {
  /** Undefined for a function literal. */
  readonly name: string | undefined;
  /** Whether it is a literal that follows the keyword `go`. */
  readonly followsGo: boolean;
  readonly body: Token;
}

interface GoSyntax {
  /** The offset at which the package clause ends. */
  readonly packageEnd: number;
  readonly functions: readonly GoFunction[];
  /** The statements of each body and each `case`. */
  readonly lists: readonly (readonly Statement[])[];
}

export function parseGo(text: string): GoSyntax {
  const parser = new Parser(tokensWithSemicolons(text));
  parser.parseFile();
  return parser;
}

const keywords =
  /^(?:case|chan|const|default|defer|else|for|func|go|goto|if|import|interface|map|package|range|select|struct|switch|type|var)$/;

/** Returns whether a token can be the last one of an expression or a statement. */
export function endsOperand(text: string): boolean {
  return /^[\p{L}\p{N}_"'`)\]}]/u.test(text) && !keywords.test(text);
}

const twoCharacters = new Set(['<-', '++', '--', ':=']);

/** Splits the text into tokens, and inserts the semicolons that Go infers at the ends of lines. */
function tokensWithSemicolons(text: string): Token[] {
  const tokens: Token[] = [];
  let [line, counted] = [1, 0];
  for (const { 0: found, index: at } of text.matchAll(token)) {
    if (/^\/[/*]/.test(found)) continue;
    for (; counted < at; counted += 1) if (text[counted] === '\n') line += 1;
    const last = tokens.at(-1) ?? { text: '', at: 0, line };
    const end = last.at + last.text.length;
    const joined = last.text + found;
    if (end === at && (twoCharacters.has(joined) || /^\d+\.$/.test(joined))) {
      tokens[tokens.length - 1] = { ...last, text: joined };
      continue;
    }
    if ((endsOperand(last.text) || /^(?:\+\+|--)$/.test(last.text)) && text.slice(end, at).includes('\n'))
      tokens.push({ text: ';', at: end, line: last.line });
    tokens.push({ text: found, at, line });
  }
  return tokens;
}

const opening = new Set(['(', '[', '{']);
const closing = new Set([')', ']', '}']);
const endOfFile: Token = { text: '', at: 0, line: 0 };

class Parser implements GoSyntax {
  readonly packageEnd: number;
  readonly functions: GoFunction[] = [];
  readonly lists: Statement[][] = [];
  readonly #tokens: readonly Token[];
  #next = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
    const name = tokens[1] ?? endOfFile;
    this.packageEnd = name.at + name.text.length;
  }

  parseFile(): void {
    while (this.#peek() !== '') {
      this.#until(() => false);
      this.#take();
    }
  }

  #peek(offset = 0): string {
    return this.#tokens[this.#next + offset]?.text ?? '';
  }

  #take(): Token {
    return this.#tokens[this.#next++] ?? endOfFile;
  }

  /**
   * Takes tokens until `isEnd` accepts one outside all brackets, or the enclosing bracket closes. The
   * functions on the way are parsed.
   */
  #until(isEnd: (text: string) => boolean): Token[] {
    const taken: Token[] = [];
    for (let depth = 0, text = this.#peek(); text !== ''; text = this.#peek()) {
      if (depth === 0 && (isEnd(text) || closing.has(text))) break;
      depth += Number(opening.has(text)) - Number(closing.has(text));
      taken.push(this.#take());
      // In `[]func(){f, g}`, the braces hold the elements of a slice.
      if (text === 'func' && this.#peek(-2) !== ']') this.#function();
    }
    return taken;
  }

  /** Parses what follows `func`: a signature, and a body unless the signature is only a type. */
  #function(): void {
    const followsGo = this.#peek(-2) === 'go';
    const isDeclaration = this.#peek(-2) === ';';
    let name: string | undefined;
    for (let depth = 0, text = this.#peek(); text !== ''; text = this.#peek()) {
      if (depth === 0) {
        if (closing.has(text) || /^[;,=:]$/.test(text)) return;
        if (text === '{' && !this.#followsTypeKeyword()) break;
        if (isDeclaration && text !== '(') name ??= text;
      }
      depth += Number(opening.has(text)) - Number(closing.has(text));
      this.#take();
    }
    this.functions.push({ name, followsGo, body: this.#body().open });
  }

  #followsTypeKeyword(): boolean {
    return this.#peek(-1) === 'struct' || this.#peek(-1) === 'interface';
  }

  #body(): { readonly open: Token; readonly cases: Token[][] } {
    const open = this.#take();
    const cases: Token[][] = [];
    let list: Statement[] = [];
    this.lists.push(list);
    for (let text = this.#peek(); text !== '' && !closing.has(text); text = this.#peek()) {
      if (text === ';') this.#take();
      else if (text === 'case' || text === 'default') {
        cases.push(this.#until((next) => next === ':'));
        this.#take();
        list = [];
        this.lists.push(list);
      } else list.push(this.#statement());
    }
    this.#take();
    return { open, cases };
  }

  #statement(): Statement {
    const start = this.#tokens[this.#next]?.at ?? 0;
    while (this.#peek(1) === ':' && this.#peek() !== 'default') this.#next += 2;
    if (!/^(?:if|for|switch|select|\{)$/.test(this.#peek()))
      return { start, tokens: this.#until((text) => text === ';'), body: undefined, cases: [] };
    const tokens = this.#header();
    const { open, cases } = this.#body();
    while (this.#peek() === 'else') {
      this.#header();
      this.#body();
    }
    return { start, tokens, body: open, cases };
  }

  /** Takes the tokens before a statement's body. They may include a literal, as in `range []int{1, 2} {`. */
  #header(): Token[] {
    let isInLiteralType = false;
    return this.#until((text) => {
      if (text === 'map' || text === 'struct' || (text === '[' && !endsOperand(this.#peek(-1))))
        isInLiteralType = true;
      if (text === '(') isInLiteralType = false; // a conversion, such as []byte(text)
      if (text !== '{' || this.#followsTypeKeyword()) return false;
      const isBody = !isInLiteralType;
      isInLiteralType = false;
      return isBody;
    });
  }
}
