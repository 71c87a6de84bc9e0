// SPDX-License-Identifier: Apache-2.0
/** The programs of `topics` as thin clients with a token. They reach the gateways of the members through nginx. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@aeron/topics';
import { Subprocess } from '../support/child.ts';
import { HOUR_MS, newKey } from '../support/gateway-http.ts';
import type { WorkloadClient } from '../support/topics/program.ts';
import { connectThroughTunnel } from '../support/topics/thin-clients.ts';
import { type ChaosMachine, CLIENT_ADDRESS } from './machine.ts';
import { TopicsWorkload } from './topics-workload.ts';

const GATEWAY_PORT = 9080;
const PROXY_PORT = 8000;
const CALLER = 'shop';

export class GatewaysWorkload extends TopicsWorkload {
  readonly #key = newKey(CALLER);
  readonly #peersFile: string;
  readonly #proxyFile: string;

  constructor(machines: readonly ChaosMachine[], directory: string) {
    super(machines, directory);
    const servers = machines.map(({ address }) => `server ${address}:${GATEWAY_PORT} max_fails=0;`);
    this.#peersFile = join(directory, 'peers.txt');
    this.#proxyFile = join(directory, 'nginx.conf');
    writeFileSync(this.#peersFile, this.#key.line);
    writeFileSync(
      this.#proxyFile,
      `daemon off; pid ${directory}/nginx.pid; error_log ${directory}/nginx.log;
      events {}
      http {
        access_log off;
        upstream gateways { ${servers.join(' ')} }
        server {
          listen 127.0.0.1:${PROXY_PORT};
          location / {
            proxy_pass http://gateways;
            proxy_http_version 1.1;
            proxy_set_header Upgrade $http_upgrade;
            proxy_set_header Connection $http_connection;
            proxy_set_header X-Forwarded-For $remote_addr;
          }
        }
      }`,
    );
  }

  override program(machine: ChaosMachine): string[] {
    return [
      ...super.program(machine),
      `--gateway=${machine.address}:${GATEWAY_PORT}`,
      `--gateway-proxies=${CLIENT_ADDRESS}`,
      `--gateway-peers-file=${this.#peersFile}`,
    ];
  }

  /** The proxy exits with the namespaces of the run. */
  override async start(): Promise<void> {
    await once(new Subprocess('nginx', ['-c', this.#proxyFile], { stdio: 'inherit' }).process, 'spawn');
    const operator = await connect({ members: this.peers });
    await operator.admin.grant(CALLER, ['create'], '*');
    await operator.close();
    await super.start();
  }

  protected override connect(errorHandler: (error: Error) => void): Promise<WorkloadClient> {
    const token = () => this.#key.issue(HOUR_MS / 60);
    return connectThroughTunnel([PROXY_PORT], (url) => connect({ url, token, errorHandler }));
  }
}
