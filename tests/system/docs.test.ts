// SPDX-License-Identifier: Apache-2.0
/** The parser and the runner of code blocks, which the docs-*.test.ts files use. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORTS, directory, LIMIT_MS, unawaitedTerminals, usedPorts } from '../support/doc-pages.ts';
import { type Block, parseBlocks } from '../support/markdown.ts';
import { PageRunner } from '../support/page-runner.ts';
import { until } from '../support/until.ts';

describe('blocks', () => {
  it.each([
    ['```\nx\n```', 'a block is of one of'],
    ['```ruby\nx\n```', 'a block is of one of'],
    ['```sh skip\nx\n```', 'nothing is known'],
    ['```ts terminal\nx\n```', 'nothing is known'],
    ['```sh not-run=""\nx\n```', 'nothing is known'],
  ])('with unknown languages or markers are rejected: %j', (page, problem) => {
    expect(() => parseBlocks(page)).toThrow(problem);
  });

  it('are parsed with their language, mode and file name', () => {
    const page =
      'a\n```js\n// x.mjs: a file\n```\n\n```sh not-run="two machines"\nb\n```\n```text output\nc … d\n```\n';
    expect(parseBlocks(page)).toMatchObject([
      { line: 2, language: 'js', fileName: 'x.mjs', text: '// x.mjs: a file\n' },
      { line: 6, language: 'sh', notRun: 'two machines' },
      { line: 9, language: 'text', mode: 'output' },
    ]);
  });
});

describe('pages of different topics, which run side by side,', () => {
  // A cluster node also binds the ports just above the one that the page names.
  const PORTS_PER_NODE = 10;

  it('keep their ports apart', () => {
    const ports = usedPorts();
    const clashes = ports.flatMap((one) =>
      ports
        .filter(({ topic, port }) => topic !== one.topic && port >= one.port && port < one.port + PORTS_PER_NODE)
        .map((other) => `${one.page} has ${one.port}, ${other.page} has ${other.port}`),
    );
    expect(ports).not.toHaveLength(0);
    expect(clashes).toEqual([]);
  });
});

it('each page waits for the servers that it starts', () => {
  expect(unawaitedTerminals()).toEqual([]);
});

it('the other tests, which run beside the pages, start no server on its default port', () => {
  const paths = readdirSync(__dirname, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.[cm]?[jt]s$/.test(path),
  );
  const usesDefault = (path: string): boolean => {
    const text = readFileSync(join(__dirname, path), 'utf8');
    return DEFAULT_PORTS.some(({ start, option }) => start.test(text) && !option.test(text));
  };
  expect(paths.filter(usesDefault)).toEqual([]);
});

describe('the runner of blocks', () => {
  const reader = (name: string, limitMs = LIMIT_MS) => new PageRunner(join(directory, name), { limitMs });
  const only = (page: string): Block => parseBlocks(page)[0] as Block;

  it.each([
    ['```js\nprocess.exitCode = 3;\n```', 'status=3'],
    ['```js\nconst quiet = 1;\n```', 'prints something'],
    ['```js\nconsole.log(1);\nconsole.error("oops");\n```', 'oops'],
    ['```ts\nthrow new Error("thrown" as string);\n```', 'thrown'],
    ['```js\n// broken.mjs\nconst =\n```', 'SyntaxError'],
    ['```sh\nfalse | true\necho done\n```', 'status=1'],
    ['```sh\necho $NOBODY_SET_THIS\n```', 'unbound'],
  ])('reports the failure of %j', async (page, problem) => {
    await expect(reader('failing').run(only(page))).rejects.toThrow(problem);
  });

  it('reports timeouts and missing output', async () => {
    await expect(reader('slow', 200).run(only('```sh\nsleep 60\n```'))).rejects.toThrow('no end within 200 ms');
    await expect(reader('mute', 200).run(only('```text output\nnothing like this\n```'))).rejects.toThrow(
      'nothing like',
    );
  });

  it('keeps terminals running, reads their output, and stops them', async () => {
    const terminals = reader('terminals');
    await terminals.run(only('```sh terminal\necho ready 17; sleep 60\n```'));
    await terminals.run(only('```text output\nready …\n```'));
    await terminals.close();
  });

  it('does not take an earlier output for that of a new terminal', async () => {
    const terminals = reader('earlier', 200);
    await terminals.run(only('```sh terminal\necho ready\n```'));
    await until(() => terminals.output.includes('ready'), 'the first terminal has printed');
    await terminals.run(only('```sh terminal\ntrue\n```'));
    await expect(terminals.run(only('```text output\nready\n```'))).rejects.toThrow('ready');
  });

  it('stops what runs in a named terminal before it starts the next command there', async () => {
    const terminals = reader('named');
    const inTerminal = (command: string) => terminals.run(only(`\`\`\`sh terminal="one"\n${command}\n\`\`\``));
    await inTerminal("trap 'echo first has ended > ended; exit' INT; echo ready; while :; do sleep 1; done");
    await terminals.run(only('```text output\nready\n```'));
    await inTerminal('cat ended');
    await terminals.run(only('```text output\nfirst has ended\n```'));
    await terminals.close();
  });
});
