// SPDX-License-Identifier: Apache-2.0
// Runs our media driver and archive in one process. Arguments: their directories, then settings as `name=value`. Prints
// the id of the archive when it is ready, and shuts down when its standard input closes.
import { Archive } from '@aeron/archive';
import { MediaDriver } from '@aeron/driver';

const [aeronDirectoryName, archiveDirectoryName, ...settings] = process.argv.slice(2);
const properties = Object.fromEntries(settings.map((setting) => setting.split(/=(.*)/s)));

const driver = await MediaDriver.launch({ aeronDirectoryName, dirDeleteOnShutdown: true, properties });
const archive = await Archive.launch({ aeronDirectoryName, archiveDirectoryName, properties });
console.log(`archiveId=${archive.archiveId}`);
process.stdin.resume().once('end', async () => {
  await archive.close();
  await driver.close();
});
