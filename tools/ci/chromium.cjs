// SPDX-License-Identifier: Apache-2.0
// Finds the browser for the tests of aeron-view. This is CommonJS, because a script and tests load it.
const { existsSync } = require('node:fs');
const { delimiter, join } = require('node:path');

/** The path in CHROMIUM, or that of a browser on the PATH. */
function findChromium() {
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  const paths = ['chromium', 'google-chrome', 'chromium-browser'].flatMap((name) => directories.map((directory) => join(directory, name)));
  return process.env['CHROMIUM'] ?? paths.find((path) => existsSync(path));
}

module.exports = { findChromium };
