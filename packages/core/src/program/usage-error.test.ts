// SPDX-License-Identifier: Apache-2.0
import { usageErrorText } from './program-process.ts';

describe('usageErrorText', () => {
  it('names the command and the problem in one line, and advice in the next', () => {
    expect(usageErrorText('aeron-stat', "error: unknown option '--foo'\n")).toBe(
      "aeron-stat: unknown option '--foo'\nRun with --help for usage.\n",
    );
  });

  it('keeps a suggestion in the first line', () => {
    expect(usageErrorText('aeron-stat', "error: unknown option '--wtach'\n(Did you mean --watch?)\n")).toBe(
      "aeron-stat: unknown option '--wtach' (Did you mean --watch?)\nRun with --help for usage.\n",
    );
  });
});
