// SPDX-License-Identifier: Apache-2.0
/** Members of the suite's service, each in a process. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ServeOptions } from '@aeron/typed';
import { Child } from '../child.ts';
import { until } from '../until.ts';
import { bundleSuitePrograms } from './bundles.ts';

export class SuiteMembers {
  readonly folder = mkdtempSync(join(tmpdir(), 'aeron-clients-'));
  /** Inside of the clone, so that the programs find the packages. */
  readonly #programs = mkdtempSync(join(__dirname, '../../../.build/clients-'));
  readonly #children: Child[] = [];

  constructor() {
    bundleSuitePrograms(this.#programs);
  }

  async start(self: string, options: Partial<ServeOptions>): Promise<{ child: Child; url: string }> {
    const directory = join(this.folder, self.replace(':', '-'));
    const child = new Child(join(this.#programs, 'suite-member.mjs'), [
      JSON.stringify({ self, directory, ...options }),
    ]);
    this.#children.push(child);
    const url = await until(
      () => /^url=(.+)\n/m.exec(child.stdout)?.[1],
      () => `a gateway: ${child.stderr}`,
      120_000,
    );
    return { child, url };
  }

  async close(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.kill()));
    for (const folder of [this.folder, this.#programs]) {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}
