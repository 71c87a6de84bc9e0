// SPDX-License-Identifier: Apache-2.0
/**
 * Code blocks of a page. The words after the language specify how they are tested:
 *
 *     ```ts                      a program: types are checked, it runs to its end and prints something
 *     ```js                      the same without types
 *     ```ts, ```js, ```jsonc     with `// name.ts` or the like as first line: a file for later blocks
 *     ```xml                     a file for later blocks; its first line is `<!-- name.xml -->`
 *     ```html, ```python         the same, with `<!-- name.html -->` or `# name.py`
 *     ```sh                      commands, run by bash; each must succeed
 *     ```sh terminal             long-running commands: the reader keeps them running in a separate terminal
 *     ```sh terminal="cluster"   the same in a named terminal, where the reader first stops what runs there
 *     ```text output             output of the blocks above, with `…` for varying parts; plain `text` is not tested
 *     ```sh not-run="reason"     not run, with the reason
 *     ```ts project="nest"       a file or a command of a project that needs more packages; tests/deployment runs it
 *
 * A terminal that starts a server is followed by the output that shows that it is ready. The test waits for that.
 */
import { readFileSync } from 'node:fs';
import MarkdownIt from 'markdown-it';

const LANGUAGES = ['ts', 'js', 'jsonc', 'xml', 'html', 'python', 'sh', 'text', 'yaml', 'mermaid'] as const;
const MODES: Readonly<Record<string, readonly string[]>> = { sh: ['terminal'], text: ['output'] };
const NOT_RUN = /^not-run="([^"]+)"$/;
const PROJECT = /^project="([a-z]+)"$/;
const TERMINAL = /^terminal="([a-z]+)"$/;
const FILE_NAMES: Readonly<Partial<Record<Language, RegExp>>> = {
  js: /^\/\/ ([\w./-]+\.[cm]?js)(?::.*)?$/,
  ts: /^\/\/ ([\w./-]+\.ts)$/,
  jsonc: /^\/\/ ([\w.-]+\.json)$/,
  yaml: /^# ([\w.-]+\.ya?ml)$/,
  python: /^# (\w+\.py)$/,
  html: /^<!-- ([\w-]+\.html) -->$/,
  xml: /^<!-- ([\w-]+\.xml) -->$/,
};

export type Language = (typeof LANGUAGES)[number];

export interface Block {
  /** Line of the opening fence. The first line is 1. */
  readonly line: number;
  readonly language: Language;
  readonly mode: 'terminal' | 'output' | undefined;
  /** Name of its terminal, if later blocks use that terminal again. */
  readonly terminal?: string | undefined;
  /** Reason for not running it. */
  readonly notRun: string | undefined;
  /** The project of tests/deployment that it belongs to. */
  readonly project?: string | undefined;
  /** File name in its first line. */
  readonly fileName: string | undefined;
  readonly text: string;
}

/** @throws Error for a block without a known language, or with unknown words after it. */
export function readBlocks(path: string): Block[] {
  return parseBlocks(readFileSync(path, 'utf8'));
}

export function parseBlocks(page: string): Block[] {
  const fences = new MarkdownIt().parse(page, {}).filter(({ type }) => type === 'fence');
  return fences.map(({ info, content: text, map }) => {
    const line = (map?.[0] ?? 0) + 1;
    const [language = '', ...rest] = info.trim().split(' ');
    const words = rest.join(' ');
    if (!isLanguage(language)) {
      throw new Error(`line ${line}: a block is of one of ${LANGUAGES.join(', ')}: \`\`\`${info}`);
    }
    const notRun = NOT_RUN.exec(words)?.[1];
    const project = PROJECT.exec(words)?.[1];
    const terminal = TERMINAL.exec(words)?.[1];
    const mode = MODES[language]?.find(
      (known) => known === (terminal === undefined ? words : 'terminal'),
    ) as Block['mode'];
    if (words !== '' && notRun === undefined && project === undefined && mode === undefined) {
      throw new Error(`line ${line}: nothing is known of a block that is \`\`\`${info}`);
    }
    const fileName = FILE_NAMES[language]?.exec(text.split('\n')[0] ?? '')?.[1];
    return { line, language, mode, terminal, notRun, project, fileName, text };
  });
}

function isLanguage(word: string): word is Language {
  return (LANGUAGES as readonly string[]).includes(word);
}
