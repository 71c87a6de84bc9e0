// SPDX-License-Identifier: Apache-2.0
/** Runs the suite where there is no jest. */
import { connect } from '@aeron/thin-client';
import { SUITE, shop } from './suite.ts';

/** @returns the titles of the checks that have passed. */
export async function runSuite(url: string, token: string): Promise<string[]> {
  const client = await connect(shop, { url, token, connectTimeoutMs: '90s' });
  const passed: string[] = [];
  for (const [title, check] of Object.entries(SUITE)) {
    await check(client, `check-${passed.length}`);
    passed.push(title);
  }
  await client.close();
  return passed;
}
