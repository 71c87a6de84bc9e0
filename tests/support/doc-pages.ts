// SPDX-License-Identifier: Apache-2.0
/**
 * Runs every code block in README and guides, and checks that it does what the page says. markdown.ts explains how
 * blocks are marked. tests/readme tests the commands that README.md runs in a fresh clone.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, sep } from 'node:path';
import { type Block, readBlocks } from './markdown.ts';
import { PageRunner } from './page-runner.ts';

const root = join(__dirname, '..', '..');
const pagesBelow = (directory: string): string[] =>
  readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${directory}/${name.replaceAll(sep, '/')}`);
const pages = [
  'README.md',
  'docs/README.md',
  ...pagesBelow('docs/guides'),
  ...pagesBelow('samples/src'),
  'docs/reference/TOOLS.md',
  'docs/reference/CLUSTER-TOOL.md',
  ...readdirSync(join(root, 'packages')).map((name) => `packages/${name}/README.md`),
];
/**
 * Pages whose paths start like this start many processes, for features that have other tests. CI only checks their
 * syntax and their types.
 */
const WEEKLY_PAGES = [
  'docs/guides/aeron/archive',
  'docs/guides/aeron/cluster',
  'docs/guides/aeron/coming-from-',
  'docs/guides/aeron/fan-out',
  'docs/guides/aeron/ipc',
  'docs/guides/aeron/sensors',
  'docs/guides/aeron/udp',
  'docs/guides/operating/',
  'docs/guides/topics/',
  'docs/guides/typed/operating',
  'docs/guides/typed/services',
  'docs/guides/typed/with-topics',
  'docs/reference/',
  'samples/',
];
/** A page that continues another one starts with the files of that one. */
const EARLIER_PAGES: Readonly<Record<string, string>> = {
  'docs/guides/second-release.md': 'docs/guides/tutorial.md',
  'docs/guides/operating/archive.md': 'docs/guides/aeron/archive.md',
};
const IN_A_FRESH_CLONE = /^npm (start|test)\b/m;
export const LIMIT_MS = 60_000;

// Inside of tests/, so that programs find the packages as those of users do.
export const directory = mkdtempSync(join(root, 'tests', '.docs-'));
const sharedMemory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-docs-'));
// npx takes longer to start than most programs that the guides run with it. The README gets the real one.
const quickPrograms = join(directory, 'programs');
mkdirSync(quickPrograms);
writeFileSync(join(quickPrograms, 'npx'), '#!/bin/sh\n[ "$1" = --no-install ] && shift && exec "$@"\n', {
  mode: 0o755,
});
afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
  rmSync(sharedMemory, { recursive: true, force: true });
});

const title = ({ line, language, mode }: Block): string => `line ${line} ${language} ${mode ?? ''}`.trim();

/** The blocks of a page that can run here. */
function blocksOf(page: string): readonly Block[] {
  const isInFreshClone = ({ text }: Block): boolean => page === 'README.md' && IN_A_FRESH_CLONE.test(text);
  return readBlocks(join(root, page)).filter(
    (block) => (block.notRun ?? block.project) === undefined && !isInFreshClone(block),
  );
}

/**
 * A page belongs to the first topic that matches its path. Topics run in parallel, so pages with the same ports must
 * share one.
 */
const TOPICS = {
  archive: /archive|backup|event-logging/,
  cluster:
    /cluster|tutorial|second-release|coming-from-java|containers|members|recovering|guides\/typed|topics|samples/i,
  tools: /TOOLS|operating\/driver|troubleshooting|monitoring|view/,
  transport: /./,
};

const topicOf = (page: string) => Object.entries(TOPICS).find(([, pattern]) => pattern.test(page))?.[0];

const NAMED_PORT = /(?<=localhost:|127\.0\.0\.1:|port[ =])\d{4,5}\b/g;

/** What starts a server on its default port, unless the same block has the option that chooses another. */
export const DEFAULT_PORTS = [
  { start: /aeron-archive\b(?! --help)|Archiv(e|ingMediaDriver)\.launch\(/, option: /control.?channel/i, port: 8010 },
  { start: /--no-install aeron-cluster dev\b/, option: /--base-port/, port: 9000 },
  { start: /--no-install aeron-topics serve\b/, option: /--self/, port: 9000 },
] as const;

/**
 * Only the pages about the archive need a standalone archive's UDP port. The others reach it through its media driver.
 * A page without such an archive gets no variable, because that would also close the backup port of its members.
 */
function archiveVariables(page: string): NodeJS.ProcessEnv {
  const hasArchive = blocksOf(page).some(({ text }) => DEFAULT_PORTS[0].start.test(text));
  return topicOf(page) !== 'archive' && hasArchive ? { AERON_ARCHIVE_CONTROL_CHANNEL_ENABLED: 'false' } : {};
}

/** The ports that the running blocks of all pages name, or use by default. */
export function usedPorts(): { port: number; page: string; topic: string | undefined }[] {
  return pages.flatMap((page) =>
    blocksOf(page)
      .flatMap((block) => [...(block.text.match(NAMED_PORT) ?? []).map(Number), ...defaultPortsOf(page, block)])
      .map((port) => ({ port, page, topic: topicOf(page) })),
  );
}

function defaultPortsOf(page: string, { language, text }: Block): number[] {
  const chosen = `${text} ${language === 'sh' ? Object.keys(archiveVariables(page)) : ''}`;
  return DEFAULT_PORTS.filter(
    ({ start, option }) => language !== 'text' && start.test(text) && !option.test(chosen),
  ).map(({ port }) => port);
}

/** A client may print nothing until a later block sends it a message. */
const SILENT_CLIENT = /^node (subscribe|webhooks)\.mjs\n$/;

/** The terminals that have no output after them, so that the next block could run before their server is ready. */
export function unawaitedTerminals(): string[] {
  return pages.flatMap((page) =>
    blocksOf(page)
      .filter(({ mode }, index, blocks) => mode === 'terminal' && blocks[index + 1]?.mode !== 'output')
      .filter(({ text }) => !SILENT_CLIENT.test(text))
      .map(({ line }) => `${page}:${line}`),
  );
}

export function describePages(topic: keyof typeof TOPICS): void {
  const topicPages = pages.filter((page) => topicOf(page) === topic);
  describe.each(topicPages.filter((page) => blocksOf(page).length > 0))('%s', describePage);
  it('all TypeScript blocks pass the type check', () => checkTypes(topicPages), 2 * LIMIT_MS);
}

function describePage(page: string): void {
  const place = join(directory, page.replaceAll(/\W+/g, '-'));
  // Some blocks run a whole test file, which takes over 30 s on a busy machine.
  const limitMs = /tutorial|second-release/.test(page) ? 3 * LIMIT_MS : LIMIT_MS;
  const runner = new PageRunner(place, {
    // Embedded drivers have their own directories. All others use this one.
    shellVariables: {
      ...archiveVariables(page),
      AERON_DIR: join(sharedMemory, page.replaceAll(/\W+/g, '-')),
      PATH: `${page === 'README.md' ? '' : `${quickPrograms}${delimiter}`}${join(root, 'node_modules', '.bin')}${delimiter}${process.env['PATH']}`,
    },
    limitMs,
  });
  writeFileSync(join(place, 'package.json'), JSON.stringify({ name: 'reader', private: true, type: 'module' }));

  afterAll(() => runner.close());

  const earlierPage = EARLIER_PAGES[page];
  beforeAll(async () => {
    for (const block of earlierPage === undefined ? [] : blocksOf(earlierPage)) {
      await (block.fileName === undefined ? undefined : runner.run(block));
    }
  });

  for (const block of blocksOf(page)) {
    // The type check needs the files that a page writes.
    const isWeekly = WEEKLY_PAGES.some((start) => page.startsWith(start)) && block.fileName === undefined;
    it(`${title(block)}${isWeekly ? ' @weekly' : ''}`, () => runner.run(block), 2 * limitMs);
  }
}

/** Comes after the pages, because they generate some of the files that their blocks import. */
function checkTypes(topicPages: readonly string[]): void {
  const files = topicPages.flatMap((page) =>
    readBlocks(join(root, page))
      .filter(({ language, project }) => language === 'ts' && project === undefined)
      .map(({ line, text, fileName = '' }) => {
        // Next to the files of the page, which the program can import.
        const name = join(page.replaceAll(/\W+/g, '-'), dirname(fileName), `types-${line}.ts`);
        mkdirSync(dirname(join(directory, name)), { recursive: true });
        writeFileSync(join(directory, name), `${text}\nexport {};\n`);
        return name;
      }),
  );
  const compilerOptions = { noUnusedLocals: false, types: ['node'] };
  const config = { extends: '../../tsconfig.json', compilerOptions, include: [], files };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(config));
  const tsc = join(root, 'node_modules', 'typescript-native', 'bin', 'tsc');
  try {
    execFileSync(process.execPath, [tsc, '-p', directory], { encoding: 'utf8', stdio: 'pipe' });
  } catch (error) {
    throw new Error((error as { stdout?: string }).stdout);
  }
}
