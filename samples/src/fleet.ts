// SPDX-License-Identifier: Apache-2.0
/**
 * Runs one of the fleet's processes. Start `aeron-topics serve --gateway-origins http://localhost:8080` first, and then
 * any number of each process.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from '@aeron/thin-client';
import { Argument, program } from 'commander';
import { bill, drive, keepJournal, openDatabase, openTrips } from './fleet/fleet.ts';
import { serveSite } from './fleet/site.ts';
import { runProgram } from './support/program.ts';

program.addArgument(new Argument('<role>').choices(['vehicle', 'journal', 'billing', 'site']));
program
  .option('--url <urls...>', 'gateways of the topic server', ['http://localhost:9080'])
  .option('--token-file <path>', 'the token of the gateways', 'aeron-topics-data/gateway.token')
  .option('--database <path>', 'SQLite', 'fleet.db');
program
  .option('--name <name>', 'name of the vehicle', 'taxi-1')
  .option('--trips <count>', 'number of trips', Number, 1000);
program
  .option('--pause <ms>', 'delay between trips', Number, 500)
  .option('--http <host:port>', 'the page', 'localhost:8080');
const options = program.parse().opts();

await runProgram('fleet', async (signal) => {
  const token = readFileSync(options.tokenFile, 'utf8').trim();
  await using client = await connect({ url: options.url, token, signal }); // Aeron
  const trips = await openTrips(client);
  const stopped = once(signal, 'abort');
  switch (program.args[0]) {
    case 'vehicle':
      await Promise.race([drive(trips, options.name, options.trips, options.pause), stopped]);
      break;
    case 'journal':
      await keepJournal(trips, openDatabase(options.database), signal);
      break;
    case 'billing':
      await bill(trips, openDatabase(options.database), signal);
      break;
    default: {
      const { server, url } = await serveSite(options.url, options.http);
      console.log(`fleet: ${url}/#${token}`);
      await stopped;
      server.close();
    }
  }
});
