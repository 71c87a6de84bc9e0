// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import type { LogEvent } from '../decode/log-event.ts';
import { StreamOutput } from './line-output.ts';
import { CollectingWriter, CountingWriter } from './memory-writers.ts';
import { RollingFile } from './rolling-file.ts';

const event = (name: string): LogEvent => ({
  typeId: 1,
  context: 'DRIVER',
  name,
  timeNs: 0,
  fields: [],
  isTruncated: false,
  recordBytes: 0,
});

function newFiles() {
  const world = new SimulatedWorld(1);
  const host = world.host('log');
  const { files } = world.platform('log');
  files.createDirectories('/logs');
  const errors: string[] = [];
  let started = 0;
  const open = (maxLength: number) =>
    new RollingFile({
      files,
      path: '/logs/events.log',
      maxLength,
      firstLine: () => `started ${++started}`,
      onError: (error) => errors.push(error.message),
    });
  const read = (name: string): string => Buffer.from(files.read(`/logs/${name}`)).toString();
  return { files, open, read, errors, host };
}

describe('a log file', () => {
  it('is appended to, and gets a start line each time it is opened', () => {
    const { open, read } = newFiles();
    const first = open(Number.POSITIVE_INFINITY);
    first.write('a');
    first.write('b');
    first.flush();
    expect(read('events.log')).toBe('started 1\na\nb\n');
    first.close();
    const second = open(Number.POSITIVE_INFINITY);
    second.write('c');
    second.close();
    expect(read('events.log')).toBe('started 1\na\nb\nstarted 2\nc\n');
  });

  it('is renamed to the first unused number when it is full', () => {
    const { files, open, read } = newFiles();
    files.write('/logs/events.log.2', Buffer.from('somebody else'));
    const file = open(30);
    for (const line of ['0123456789', '0123456789', 'third', '0123456789abcdefghij', 'last']) {
      file.write(line);
    }
    file.close();
    expect(read('events.log.1')).toBe('started 1\n0123456789\n0123456789\n');
    expect(read('events.log.2')).toBe('somebody else');
    expect(read('events.log.3')).toBe('started 2\nthird\n0123456789abcdefghij\n');
    expect(read('events.log')).toBe('started 3\nlast\n');
    expect(files.list('/logs')).toEqual(['events.log', 'events.log.1', 'events.log.2', 'events.log.3']);
  });

  it('reports the first failed write, loses the lines, and recovers', () => {
    const { open, read, errors, files } = newFiles();
    let isFull = false;
    const real = files.open.bind(files);
    files.open = (path, mode) => {
      const file = real(path, mode);
      const write = file.write.bind(file);
      file.write = (...args) => {
        if (isFull) {
          throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
        }
        write(...args);
      };
      return file;
    };
    const file = open(Number.POSITIVE_INFINITY);
    file.write('a');
    file.flush();
    isFull = true;
    for (const line of ['lost', 'lost too']) {
      file.write(line);
      file.flush();
    }
    isFull = false;
    file.write('b');
    file.close();
    expect(errors).toEqual(['no space left on device']);
    expect(read('events.log')).toBe('started 1\na\nb\n');
  });

  it('throws immediately when it cannot be created', () => {
    const { open, files } = newFiles();
    files.deleteTree('/logs');
    expect(() => open(10)).toThrow('ENOENT');
  });
});

describe('a stream output', () => {
  it('writes lines in batches', () => {
    const batches: string[] = [];
    const output = new StreamOutput((bytes) => batches.push(Buffer.from(bytes).toString()), 'first');
    output.write('a');
    output.write('b');
    output.flush();
    output.flush();
    output.write('c');
    output.close();
    expect(batches).toEqual(['first\na\nb\n', 'c\n']);
  });
});

describe('a writer for tests', () => {
  it('counts events by component and name', () => {
    const writer = new CountingWriter();
    for (const name of ['A', 'B', 'A']) {
      writer.onEvent(event(name));
    }
    writer.onDropped(4);
    expect([writer.counts, writer.countOf('DRIVER', 'C'), writer.droppedCount]).toEqual([
      { 'DRIVER A': 2, 'DRIVER B': 1 },
      0,
      4,
    ]);
    writer.reset();
    expect(writer.counts).toEqual({});
  });

  it('collects a limited number of events while enabled', () => {
    const writer = new CollectingWriter(10);
    writer.onEvent(event('BEFORE'));
    writer.startCollecting('a test');
    for (let i = 0; i < 12; i++) {
      writer.onEvent(event(`E${i}`));
    }
    writer.isCollecting = false;
    writer.onEvent(event('AFTER'));
    expect([writer.title, writer.events.length, writer.missingCount]).toEqual(['a test', 10, 2]);
    expect([writer.events[0]?.name, writer.events.at(-1)?.name]).toEqual(['E2', 'E11']);
    writer.startCollecting('another');
    expect(writer.events).toEqual([]);
  });
});
