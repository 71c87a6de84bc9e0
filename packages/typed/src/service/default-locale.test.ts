// SPDX-License-Identifier: Apache-2.0
/** The oracle is the runtime itself, while its zone is UTC. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { defineService } from '@aeron/thin-client';
import * as v from 'valibot';
import { TestService } from './fixtures/test-service.ts';

/** Jest gives each test file a copy of `process.env`, which changes no zone. */
const { env } = process.getBuiltinModule('node:process');
const ownZone = env['TZ'];
afterEach(() => (ownZone === undefined ? Reflect.deleteProperty(env, 'TZ') : Object.assign(env, { TZ: ownZone })));

const late = () => new Date(Date.UTC(2026, 11, 31, 23, 30));
const ZONED: (() => unknown)[] = [
  () => [late().getFullYear(), late().getMonth(), late().getDate(), late().getDay(), late().getMinutes()],
  () => [late().setHours(0, 0, 0, 0), late().setMonth(1), late().setDate(1)],
  () => late().getTimezoneOffset(),
  () => `${late()}`,
  () => late().toDateString(),
  () => late().toTimeString(),
  () => new Date(2027, 0, 1).getTime(),
  () => [late().toLocaleString('de'), late().toLocaleDateString('de'), late().toLocaleTimeString('de')],
  () => [new Intl.DateTimeFormat('de').format(late()), Intl.DateTimeFormat().resolvedOptions().timeZone],
  () => Temporal.Now.timeZoneId(),
  () => Temporal.Instant.fromEpochMilliseconds(0).toLocaleString('de'),
  ...['2027-01-05T10:00', '2027-01-05 10:00:01.5', 'Jan 5 2027', '1/5/2027 1:00 PM', '5 Oct 2027 10:00'].map(
    (text) => () => [Date.parse(text), new Date(text).getTime()],
  ),
];
const UNZONED: (() => unknown)[] = [
  () => [`${new Date(Number.NaN)}`, new Date(Number.NaN).getTimezoneOffset(), new Date(late()).getTime()],
  () => late().toLocaleString('de', { timeZone: 'Asia/Tokyo' }),
  ...[
    ...['2027', '2027-01', '2027-01-05', '+012027-01-05', '0001-01-05', '2027-13-45', 'never', ''],
    ...['2027-01-05T10:00Z', '2027-01-05T10:00:00.5-03:00', '2027-01-05 10:00 +0100', 'Jan 5 2027 10:00 EST'],
    ...['Tue, 05 Jan 2027 10:00:00 GMT', 'Tue Jan 05 2027 10:00:00 GMT+0100 (Central European Standard Time)'],
  ].map((text) => () => [text, Date.parse(text), new Date(text).getTime()]),
];

function resultsOf(run: () => unknown, featureLevel: number): unknown[] {
  const definition = defineService({ version: 1 }).command('write', v.void(), run).query('read', v.void(), run);
  const client = new TestService(definition, { featureLevel }).connect('ann');
  const outcomes = [client.attempt('write'), client.askLeader(client.query('read'))];
  return outcomes.map((outcome) => (outcome?.code === null ? outcome.result : outcome));
}

it.each([...ZONED, ...UNZONED])('commands and queries see UTC, and the application its own zone: %s', (run) => {
  Object.assign(env, { TZ: 'UTC' });
  const expected = run();
  Object.assign(env, { TZ: 'Asia/Kathmandu' });
  expect(resultsOf(run, 4)).toEqual([expected, expected]);
  expect(JSON.stringify(run()) === JSON.stringify(expected)).toBe(UNZONED.includes(run));
});

it("an old log replays in the member's zone", () => {
  Object.assign(env, { TZ: 'Asia/Kathmandu' });
  const run = () => [late().getTimezoneOffset(), new Date(2027, 0).getTime()];
  expect(resultsOf(run, 3)).toEqual([run(), run()]);
});

it("a handler does not have the member's locale", () => {
  const script = `
    import { guardLocale } from ${JSON.stringify(join(__dirname, 'default-locale.ts'))};
    let isActive;
    guardLocale(() => isActive);
    const read = () => [
      [1.5.toLocaleString(), new Intl.NumberFormat().format(1.5), 'ä'.localeCompare('z')],
      [[], 'default', 'de'].map((locales) => 1.5.toLocaleString(locales)),
      Temporal.PlainDate.from('2027-01-05').toLocaleString(),
    ].flat();
    console.log(JSON.stringify([true, false].map((value) => ((isActive = value), read()))));`;
  const options = { env: { ...env, LC_ALL: 'sv_SE' }, encoding: 'utf8' } as const;
  expect(JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', script], options))).toEqual([
    ['1.5', '1.5', -1, '1.5', '1.5', '1,5', '1/5/2027'],
    ['1,5', '1,5', 1, '1,5', '1,5', '1,5', '2027-01-05'],
  ]);
});

it("a handler does not have the member's rules for case", () => {
  const script = `
    import { guardLocale } from ${JSON.stringify(join(__dirname, 'default-locale.ts'))};
    const before = 'IŞ'.toLocaleLowerCase();
    guardLocale(() => true);
    console.log(before, 'IŞ'.toLocaleLowerCase(), 'iğ'.toLocaleUpperCase());`;
  const options = { env: { ...env, LC_ALL: 'tr_TR' }, encoding: 'utf8' } as const;
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', script], options)).toBe('ış iş IĞ\n');
});
