// SPDX-License-Identifier: Apache-2.0
import { upwardDependencies } from './rules/imports.ts';
import { parseSource } from './source-files.ts';
import { tidy } from './tidy.ts';

const LICENCE = '// SPDX-License-Identifier: Apache-2.0\n';

function findingsFor(path: string, body: string): string[] {
  return tidy([parseSource(path, LICENCE + body)]).map((finding) => finding.rule);
}

describe('tidy', () => {
  it.each([
    ['queue', 'class A { #items: number[] = []; f() { this.#items.shift(); } }', true],
    ['queue', 'class A { #items: number[] = []; f() { this.#items.splice(0, 2); } }', true],
    ['queue', 'class A { #items: number[] = []; f() { this.#items.splice(0); } }', false],
    ['queue', 'class A { #items = new Queue(); f() { this.#items.shift(); } }', false],
    ['abort-listener', "signal?.addEventListener('abort', stop);", true],
    ['abort-listener', 'onAbort(signal, stop);', false],
  ])('checks the rule %s in: %s', (rule, body, isRejected) => {
    expect(findingsFor('packages/client/src/a.ts', body).includes(rule)).toBe(isRejected);
  });

  it.each([
    [String.raw`/^(GET|HEAD) (\/[^ ?]*)\S* HTTP/`, true],
    [String.raw`/^(\w+\s?)*$/`, true],
    [String.raw`/\d+$/`, true],
    [String.raw`new RegExp('\\d+$')`, true],
    [`new RegExp(\`^\${WORD}\${WORD}$\`)`, true],
    [String.raw`/:\d+$/`, false],
    [`new RegExp(\`^\${WORD} \${WORD}$\`)`, false],
  ])('checks whether the pattern %s backtracks', (pattern, isRejected) => {
    const body = `const WORD = String.raw\`\\w+\`;\n${pattern}.test(WORD);`;
    expect(findingsFor('packages/core/src/a.ts', body).includes('patterns')).toBe(isRejected);
  });

  it.each([
    ['packages/core/src/a.ts', "import { x } from '@aeron/client';", ['imports']],
    ['packages/client/src/a.ts', "import { x } from '@aeron/driver/internal';", ['imports']],
    ['packages/client/src/a.ts', "import { x } from '@aeron/core/internal';", []],
    ['packages/codecs/src/a.ts', "import { x } from '../../../tools/codegen/layout.ts';", ['imports']],
    ['packages/core/src/a.ts', "import type { X } from '../../client/src/aeron.ts';", ['imports']],
    ['packages/view/src/a.ts', "import { x } from '@aeron/driver/internal-observe';", []],
    ['packages/thin-client/src/a.ts', "import { x } from '@aeron/core';", ['imports']],
    ['packages/thin-client/src/a.ts', "import { x } from '@aeron/base/internal';", []],
    ['packages/view/src/a.ts', "import { x } from '@aeron/driver';", ['imports']],
    ['packages/cluster/src/a.ts', "import type { X } from '@aeron/thin-client/internal';", ['imports']],
    ['packages/cluster/src/a.test.ts', "import { x } from '@aeron/typed';", ['imports']],
    ['packages/typed/src/a.ts', "import { x } from '@aeron/cluster';", []],
    ['packages/codecs/src/uri/a.ts', "import fs from 'node:fs';", ['imports']],
    ['packages/core/src/platform/node/files.ts', "import fs from 'node:fs';", []],
    ['packages/driver/src/ipc/a.ts', "import { x } from '../index.ts';", ['imports']],
    ['packages/driver/src/ipc/a.ts', "import { x } from './b';", ['imports']],
  ])('checks the import table: %s %s', (path, body, expected) => {
    expect(findingsFor(path, body)).toEqual(expected);
  });

  it('rejects a package of Aeron that depends on one of our additions', () => {
    const findings = upwardDependencies([
      { name: 'cluster', imports: ['archive', 'thin-client'] },
      { name: 'topics', imports: ['cluster', 'typed'] },
    ]);
    expect(findings.map(({ path }) => path)).toEqual(['packages/cluster/package.json']);
  });

  it.each([
    ['a comment of 120 columns', `// ${'x'.repeat(117)}`, []],
    ['a comment of 121 columns', `// ${'x'.repeat(118)}`, ['comments']],
    ['a docstring', `/**\n * ${'x'.repeat(118)}\n */\nfunction f() {}`, ['comments']],
    ['a comment behind code', `function f() {\n  f(); // ${'x'.repeat(118)}\n}`, ['comments']],
    ['a string', `f(\`\n// ${'x'.repeat(118)}\n\`);`, []],
  ])('checks the width of %s', (_, body, expected) => {
    expect(findingsFor('packages/core/src/a.ts', body)).toEqual(expected);
  });

  it.each(['import', 'import type'])('finds a cycle that is closed by %s', (keyword) => {
    const files = [
      parseSource('packages/core/src/a.ts', `${LICENCE}import { b } from './b.ts';`),
      parseSource('packages/core/src/b.ts', `${LICENCE}${keyword} { a } from './a.ts';`),
    ];
    expect(tidy(files).map((finding) => finding.message)).toEqual([
      'import cycle: packages/core/src/a.ts → packages/core/src/b.ts → packages/core/src/a.ts',
    ]);
  });

  it.each([
    ['driver/src/conductor/a.ts', "import { b } from '../sender/b.ts';", []],
    ['driver/src/sender/a.ts', "import { b } from '../conductor/b.ts';", ['layers']],
    ['driver/src/sender/a.ts', "import type { B } from '../conductor/b.ts';", ['layers']],
    ['driver/src/sender/a.test.ts', "import { b } from '../conductor/b.ts';", []],
    ['cluster/src/module/a.ts', "import { b } from './log/b.ts';", []],
    ['cluster/src/module/log/a.ts', "import { b } from '../b.ts';", ['layers']],
    ['codecs/src/protocol/generated/a.ts', "import { b } from '../../uri/b.ts';", ['layers']],
  ])('lets a directory import only those that ARCHITECTURE lists below it: %s %s', (path, body, expected) => {
    expect(findingsFor(`packages/${path}`, body)).toEqual(expected);
  });

  it('compares the directories of a package with those that ARCHITECTURE lists', () => {
    const paths = ['index', 'stray', 'snapshot/a', 'monitor/a', 'http/a', 'unknown/a'];
    expect(tidy(paths.map((path) => parseSource(`packages/view/src/${path}.ts`, LICENCE)))).toMatchObject([
      { message: 'a listed folder does not exist: packages/view/src/bin' },
      { path: 'packages/view/src/stray.ts', rule: 'layers' },
      { path: 'packages/view/src/unknown', rule: 'layers' },
    ]);
  });

  it.each([
    ['tests/system/a.test.ts', 'void (a && b());', ['void']],
    ['tests/system/a.test.ts', 'void b();', []],
    ['tests/system/a.test.ts', "start({ 'aeron.image.liveness.timeout': '1s' });", ['timeouts']],
    ['tests/interop/a.ts', "start({ clientLivenessTimeoutNs: '1s' });", ['timeouts']],
    ['tests/sim/a.test.ts', "start({ 'aeron.image.liveness.timeout': '1s' });", []],
  ])('rejects hidden conditions and tests with short timeouts: %s %s', (path, body, expected) => {
    expect(findingsFor(path, body)).toEqual(expected);
  });

  it.each([
    ['return [1];', ['hot']],
    ['return () => 1;', ['hot']],
    ['return new Map();', ['hot']],
    ['return 1n;', ['hot']],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a program
    ['return `${a}`;', ['hot']],
    ['for (const x of a) { f(x); }', ['hot']],
    ["throw Error('no');", ['hot']],
    ['return a + 1;', []],
  ])('finds allocations in hot functions: %s', (body, expected) => {
    const header = '/**\n * Something hot.\n *\n * @hot\n */\n';
    expect(findingsFor('packages/core/src/a.ts', `${header}function f(a) { ${body} }`)).toEqual(expected);
  });

  it('exempts cold functions and those that only throw', () => {
    const header = '/**\n * Something hot.\n *\n * @hot\n */\n';
    const cold = '/** @cold */ function f() { return [1]; }\nfunction g(): never { throw new Error("no"); }';
    expect(findingsFor('packages/core/src/a.ts', header + cold)).toEqual([]);
  });

  describe('exports', () => {
    const findings = (...files: readonly [path: string, body: string][]): string[] =>
      tidy(files.map(([path, body]) => parseSource(path, LICENCE + body)))
        .filter(({ rule }) => rule === 'exports')
        .map(({ message }) => message);
    const DECLARATION = ['packages/core/src/a.ts', 'export const a = 1;'] as const;

    it('need a user outside of tests', () => {
      expect(findings([...DECLARATION])).toEqual(['nothing imports a']);
      expect(findings([...DECLARATION], ['packages/core/src/a.test.ts', "import { a } from './a.ts';"])).toEqual([
        'only tests use a',
      ]);
      expect(findings([...DECLARATION], ['packages/core/src/b.ts', "import { a } from './a.ts';"])).toEqual([]);
    });

    it('are followed through the entries of packages', () => {
      const internal: [string, string] = ['packages/core/src/internal.ts', "export * from './a.ts';"];
      expect(findings([...DECLARATION], internal)).toEqual(['nothing imports a']);
      const user: [string, string] = ['packages/client/src/b.ts', "import { a } from '@aeron/core/internal';"];
      expect(findings([...DECLARATION], internal, user)).toEqual([]);
      expect(findings([...DECLARATION], ['packages/core/src/index.ts', "export { a } from './a.ts';"])).toEqual([]);
    });
  });

  it.each([
    ['const a = { ...{ b, c } };', ['spread']],
    ['const a = { ...b, c };', []],
    ["const a = ['core', 'codecs', 'client', 'driver'];", ['package-list']],
    ["const a = ['@aeron/core', '@aeron/codecs', '@aeron/client', '@aeron/driver'];", ['package-list']],
    ["const a = ['core', 'codecs'];", []],
    ['const a = fc.assert(b);', ['property']],
    ['const a = await fc.assert(b);', []],
    ['const a = setTimeout(b, 1);', ['real-time']],
    ['const a = Date.now();', ['real-time']],
    ['const a = new Date();', ['real-time']],
    ['const a = realTime.setTimeout(b, new Date(c));', []],
  ])('checks expressions: %s', (body, expected) => {
    expect(findingsFor('packages/core/src/a.ts', body)).toEqual(expected);
  });

  it.each([
    ["import * as fc from 'fast-check';\nawait fc.assert(a, { seed: 1 });", true],
    ["import * as fc from 'fast-check';\nawait fc.assert(a, { numRuns: 1 });", false],
    ['for (const seed of [1, 2]) new SeededRandom(seed);', true],
    ["import { seedOf } from '../support/seed.ts';\nnew SeededRandom(1);", true],
    ["import { seedOf } from '../support/seed.ts';\nnew SeededRandom(seedOf(1));", false],
  ])('checks the seed in: %s', (body, isRejected) => {
    expect(findingsFor('tests/sim/a.test.ts', body).includes('seed')).toBe(isRejected);
  });

  it('reports a long file, and does not reject it', () => {
    const file = parseSource('packages/core/src/a.ts', LICENCE + 'f();\n'.repeat(5000));
    expect(tidy([file])).toMatchObject([{ rule: 'size', advice: true }]);
  });

  it('rejects a hand-written class with more than 30 fields', () => {
    const fields = (count: number): string => Array.from({ length: count }, (_, index) => `#f${index} = 0;`).join(' ');
    expect(findingsFor('packages/core/src/a.ts', `class A { ${fields(30)} m() {} get g() {} }`)).toEqual([]);
    expect(findingsFor('packages/core/src/a.ts', `class A { ${fields(31)} }`)).toEqual(['fields']);
    expect(findingsFor('tests/sim/a.ts', `const A = class { ${fields(30)} open = 0; };`)).toEqual(['fields']);
    expect(findingsFor('tests/sim/a.ts', `class A { ${fields(30)} constructor(readonly b) {} }`)).toEqual(['fields']);
    expect(findingsFor('packages/core/src/generated/a.ts', `class A { ${fields(31)} }`)).toEqual([]);
  });

  it.each([
    ['a: text({})', 'server/b.ts', '', 1],
    ['a: text({})', 'server/b.ts', 'f({ a: 1 });', 1],
    ['a: text({})', 'client/b.test.ts', 'f(config.a);', 1],
    ['a: text({})', 'server/b.ts', 'f(config.a);', 1],
    ['a: text({})', 'client/b.ts', 'f(config.a);', 0],
    ['a: text({})', 'client/b.ts', 'const { a: b } = config;', 0],
    ['aArgs: text({})', 'client/b.ts', `f(config[\`\${name}Args\`]);`, 0],
    ["a: ignored(text({}), 'why')", 'server/b.ts', '', 0],
  ])('finds settings that nothing reads: the row %s of a client, and in %s: %s', (row, path, body, count) => {
    const files = [
      parseSource('packages/archive/src/client/a.ts', `${LICENCE}settingsTable({ ${row} });`),
      parseSource(`packages/archive/src/${path}`, LICENCE + body),
    ];
    expect(tidy(files).filter(({ rule }) => rule === 'settings')).toHaveLength(count);
  });

  it('finds unfinished work and a missing licence line', () => {
    expect(findingsFor('packages/core/src/a.ts', `// ${'TO'}${'DO'} later`)).toEqual(['unfinished']);
    expect(tidy([parseSource('packages/core/src/a.ts', 'export {};')]).map((finding) => finding.rule)).toEqual([
      'licence',
    ]);
  });
});
