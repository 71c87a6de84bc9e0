// SPDX-License-Identifier: Apache-2.0
// A client of a cluster that only has a listener. It must stay alive and print what arrives. The argument has its
// options, as JSON.
import { ClusterClient } from '@aeron/cluster';

const client = await ClusterClient.connect(JSON.parse(process.argv[2]));
client.on('message', (message) => console.log(message.text()));
console.log('listening');
