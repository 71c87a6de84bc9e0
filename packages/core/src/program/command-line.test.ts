// SPDX-License-Identifier: Apache-2.0
import { boolean, choice, integer, text } from '../config/setting-kinds.ts';
import { settingsTable } from '../config/settings.ts';
import { type CommandLineDefinition, ProgramExit, parseCommandLine } from './command-line.ts';

const settings = settingsTable({
  directory: text({ property: 'aeron.test.dir', maxLength: 5, doc: 'Directory of the archive.' }),
  timeoutMs: integer({ property: 'aeron.test.timeout', default: 1000, min: 0, doc: 'How long to wait, in ms.' }),
  format: choice(['hex', 'ascii'], { default: 'hex', doc: 'Format of the output.' }),
  all: boolean({ default: false, doc: 'Include everything.' }),
});

const DEFINITION: CommandLineDefinition<typeof settings> = {
  name: 'tester',
  description: 'Tests command lines',
  arguments: [
    { usage: '<command>', doc: 'what to do', choices: ['list', 'verify'] },
    { usage: '[id]', doc: 'id of a recording' },
  ],
  settings,
  options: { timeoutMs: '-t, --timeout <ms>', format: '-f, --format <format>', all: '-a, --all' },
  examples: ['tester list 7'],
};

function parse(...args: string[]) {
  const commandLine = parseCommandLine(DEFINITION, args);
  return { ...commandLine.resolve(), args: commandLine.arguments };
}

/** Runs a command line that exits the process. @returns exit code and output. */
function printed(...args: string[]): { readonly status: number; readonly out: string; readonly err: string } {
  const spies = [process.stdout, process.stderr].map((stream) => jest.spyOn(stream, 'write').mockReturnValue(true));
  try {
    parse(...args);
  } catch (error) {
    if (error instanceof ProgramExit) {
      const [out = '', err = ''] = spies.map(({ mock }) => mock.calls.map(([chunk]) => String(chunk)).join(''));
      return { status: error.status, out, err };
    }
    throw error;
  } finally {
    for (const spy of spies) {
      spy.mockRestore();
    }
  }
  throw new Error('the program did not end');
}

describe('parseCommandLine', () => {
  afterEach(() => {
    delete process.env['AERON_TEST_TIMEOUT'];
  });

  it('resolves settings from options, and leaves the others at their defaults', () => {
    expect(parse('verify', '7', '-t', '50', '--all')).toEqual({
      args: ['verify', '7'],
      directory: undefined,
      timeoutMs: 50,
      format: 'hex',
      all: true,
    });
  });

  it('prefers options to properties, and properties to environment variables', () => {
    process.env['AERON_TEST_TIMEOUT'] = '1';
    expect(parse('list').timeoutMs).toBe(1);
    expect(parse('list', '-Daeron.test.timeout=2').timeoutMs).toBe(2);
    expect(parse('list', '-D', 'aeron.test.timeout=').timeoutMs).toBe(1000);
    expect(parse('list', '-Daeron.test.timeout=2', '--timeout=3').timeoutMs).toBe(3);
  });

  it('lets a command change the default of a property', () => {
    const { resolve } = parseCommandLine({ ...DEFINITION, defaults: { 'aeron.test.timeout': '9' } }, ['list']);
    expect(resolve().timeoutMs).toBe(9);
  });

  it('names all settings that are wrong, as the user wrote them', () => {
    const message =
      '3 invalid settings:\n' +
      '  aeron.test.dir=toolong: longer than 5 characters\n' +
      '  --timeout=soon: expected an integer\n' +
      '  --format=xml: expected one of hex, ascii';
    expect(() => parse('list', '-t', 'soon', '--format', 'xml', '-Daeron.test.dir=toolong')).toThrow(message);
  });

  it.each([['--help'], ['-h'], ['-?'], ['-help']])('prints a help text that follows from the tables: %s', (option) => {
    const { status, out, err } = printed(option);
    expect({ status, err }).toEqual({ status: 0, err: '' });
    expect(out).toMatch(/^Usage: tester \[options\] <command> \[id\]\n/);
    expect(out).toMatch(/-t, --timeout <ms> +How long to wait, in ms\. \(default: 1000\)\n/);
    expect(out).toMatch(/Examples:\n {2}tester list 7\n/);
  });

  it.each([
    ['-h', false],
    ['--help-all', true],
  ])('%s lists a property that is not basic: %s', (flag, isListed) => {
    const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(() => parseCommandLine({ ...DEFINITION, listsProperties: true }, [flag])).toThrow(ProgramExit);
    const out = write.mock.calls.map(([chunk]) => String(chunk)).join('');
    write.mockRestore();
    expect(out.includes('aeron.test.dir=')).toBe(isListed);
  });

  it('prints the version', () => {
    expect(printed('-v')).toMatchObject({
      status: 0,
      out: expect.stringMatching(/^tester <\d+\.\d+\.\d+> git \w+\n$/),
    });
  });

  it.each([
    [['list', '--tiemout', '5'], "unknown option '--tiemout' (Did you mean --timeout?)"],
    [['list', '-Dnonsense'], "option '-D <name=value>' argument 'nonsense' is invalid. Expected name=value."],
    [['list', '7', '8'], "unexpected argument '8'"],
    [['lsit'], "command-argument value 'lsit' is invalid for argument 'command'. Allowed choices are list, verify."],
    [[], "missing required argument 'command'"],
  ])('explains what is wrong with %j in two lines', (args, problem) => {
    expect(printed(...args)).toEqual({
      status: 2,
      out: '',
      err: `tester: ${problem}\nRun with --help for usage.\n`,
    });
  });
});

it.each([
  ['verify /data', '/data verify'],
  ['verify 7 /data', '/data verify 7'],
  ['verify', '<directory> verify'],
])('a command before its directory gets a hint: %s', (line, right) => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const definition = {
    ...DEFINITION,
    arguments: ['<directory>', '<command>', '[arguments...]'].map((usage) => ({ usage, doc: '' })),
    commands: { verify: { group: '', doc: '' } },
  };
  expect(() => parseCommandLine(definition, line.split(' '))).toThrow(ProgramExit);
  expect(write.mock.lastCall?.[0]).toContain(`Did you mean: tester ${right}\n`);
  write.mockRestore();
  expect(parseCommandLine(definition, ['verify', 'verify']).arguments).toHaveLength(2);
});
