// SPDX-License-Identifier: Apache-2.0
import { RejectedTokens } from './rejected-tokens.ts';

it('summarises rejected tokens once a minute, in a log message whose size does not grow with them', () => {
  const texts: string[] = [];
  const rejected = new RejectedTokens({ log: (_, message) => texts.push(String(message)) });
  rejected.report(0);
  rejected.add('10.0.0.1', 'the token has expired');
  rejected.report(1000);
  for (let i = 0; i < 5000; i++) {
    rejected.add(`network ${i % 2500}`, '\n'.repeat(1000));
  }
  rejected.report(60_000);
  expect(texts).toEqual([expect.stringMatching(/count=1 networkCount=1\n1 from 10.0.0.1, .* has expired$/)]);
  rejected.report(61_000);
  rejected.report(200_000);
  expect([texts.length, texts[1]?.split('\n').length]).toEqual([2, 11]);
  expect(texts[1]).toContain('count=5000 ');
});
