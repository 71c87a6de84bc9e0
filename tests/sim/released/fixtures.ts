// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { ARCHIVE_FIXTURES } from './archive.ts';
import { KEYS_FIXTURE } from './keys.ts';
import { RAW_CLUSTER_FIXTURES } from './raw-cluster.ts';
import { DATA_DIRECTORY, type Fixture } from './stored.ts';
import { TYPED_FIXTURES } from './typed.ts';

export const FIXTURES: Readonly<Record<string, Fixture>> = {
  ...ARCHIVE_FIXTURES,
  ...RAW_CLUSTER_FIXTURES,
  ...TYPED_FIXTURES,
  keys: KEYS_FIXTURE,
};

export function releasedFixtures(): { release: string; name: string; path: string }[] {
  return readdirSync(DATA_DIRECTORY, { recursive: true, encoding: 'utf8' }).flatMap((file) => {
    const [, release, name] = /^(\w+).((?!feature-level)[\w-]+)\.json\.br$/.exec(file) ?? [];
    return release && name ? { release, name, path: `${DATA_DIRECTORY}/${release}/${name}.json.br` } : [];
  });
}

export function sumLineOf(path: string): string {
  return `${createHash('sha256').update(readFileSync(path)).digest('hex')}  ${path}`;
}
