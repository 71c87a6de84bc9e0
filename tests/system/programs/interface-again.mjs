// SPDX-License-Identifier: Apache-2.0
// Sends to a multicast group, recreates its interface, and sends again. It needs its own network namespace. Arguments:
// the directory of the driver, the transport of datagrams, and IPv4 or IPv6.
import { execSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';

const [aeronDirectoryName, datagramTransport, family] = process.argv.slice(2);
const [address, channel] =
  family === 'IPv4'
    ? ['10.9.0.1/24', 'aeron:udp?endpoint=224.20.30.39:40456|interface=10.9.0.1|term-length=64k']
    : ['fd09::1/64 nodad', 'aeron:udp?endpoint=[ff05::9:1]:40456|interface=[fd09::1]|term-length=64k'];
const create = `ip link add near type veth peer name far && ip link set far up && ip link set near up && ip address add ${address} dev near`;
execSync(create);

const warnings = [];
const errorHandler = ({ message }) => void warnings.push(message);
const driver = await MediaDriver.launch({ aeronDirectoryName, datagramTransport, errorHandler });
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const subscription = await aeron.addSubscription(channel, 1);
const publication = await aeron.addPublication(channel, 1);

async function transfer(text) {
  for (let isReceived = false; !isReceived; await sleep(50)) {
    publication.offer(Buffer.from(text));
    subscription.poll((buffer, offset, length) => {
      isReceived ||= Buffer.from(buffer.bytes.subarray(offset, offset + length)).toString() === text;
    }, 100);
  }
  console.log(text);
}

/** Sender and receiver each report it. */
async function reported(text) {
  while (warnings.filter((warning) => warning.includes(text)).length < 2) {
    await sleep(50);
  }
}

await transfer('first');
execSync(`ip link delete near && ${create}`);
await transfer('after a short absence');
warnings.length = 0;
execSync('ip link delete near');
await reported('the multicast interface is unavailable');
execSync(create);
await transfer('after a long absence');
await reported('the multicast interface is back');
await aeron.close();
await driver.close();
