// SPDX-License-Identifier: Apache-2.0
import { RefusedTokens } from './refused-tokens.ts';

it('sums up refused tokens once a minute, in a record whose size does not grow with them', () => {
  const texts: string[] = [];
  const refused = new RefusedTokens({ log: (_, message) => texts.push(String(message)) });
  refused.report(0);
  refused.add('10.0.0.1', 'the token has expired');
  refused.report(1000);
  for (let i = 0; i < 5000; i++) {
    refused.add(`network ${i % 2500}`, '\n'.repeat(1000));
  }
  refused.report(60_000);
  expect(texts).toEqual([expect.stringMatching(/count=1 networkCount=1\n1 from 10.0.0.1, .* has expired$/)]);
  refused.report(61_000);
  refused.report(200_000);
  expect([texts.length, texts[1]?.split('\n').length]).toEqual([2, 11]);
  expect(texts[1]).toContain('count=5000 ');
});
