// SPDX-License-Identifier: Apache-2.0
import type { Finding } from '../observe/driver-state.ts';
import { formatFinding } from './aeron-stat.ts';

it('lists a symptom once, even if several streams have it', () => {
  const finding = (text: string, flowKey: string): Finding => ({
    code: 'ERROR_LOGGED',
    severity: 'warning',
    driverId: 'driver',
    flowKey,
    text,
    advice: 'advice',
  });
  const symptoms = [...'aaaaaab'].map((text, index) => finding(text, String(index)));
  expect(formatFinding({ ...finding('cause', ''), symptoms }).slice(3)).toEqual(['  symptom: a', '  symptom: b']);
});
