// SPDX-License-Identifier: Apache-2.0
// Searches the index of the built site as its search box does, for words that newcomers type.
// `npm run site` runs this check. On a site that is already built:
//   node docs/.vitepress/check-search.mjs                  checks all terms
//   node docs/.vitepress/check-search.mjs 'split brain' …  prints the results for these terms
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';

/** The search box gets the same options. */
export const searchOptions = {
  fuzzy: 0.2,
  prefix: true,
  boost: { title: 4, text: 2, titles: 1 },
  // Guides rank above the API, unless the term is a compound name such as ArchiveClient. VitePress sends this function
  // to the browser as a string, so it can use no outer variable.
  boostDocument: (id, term) => {
    if (!id.includes('/api/')) {
      return 1;
    }
    const name = id.slice(id.lastIndexOf('/') + 1, id.indexOf('.html'));
    return name.toLowerCase() === term && /[a-z][A-Z]/.test(name) ? 0.6 : 0.3;
  },
};

/** A reader sees about this many results without scrolling. */
const VISIBLE_RESULTS = 5;
const EXPECTED_PAGES = {
  UnsafeBuffer: '/guides/aeron/coming-from-java',
  EgressListener: '/reference/JAVA',
  install: '/guides/installing',
  // Topics that this product handles. Most are headings in the documentation of NATS, etcd, BullMQ or Fastify.
  'access control': '/guides/operating/security',
  acknowledgement: '/guides/topics/messages',
  'add a member': '/guides/operating/members',
  alerting: '/guides/operating/production',
  'at-least-once': '/guides/topics/getting-started',
  'at-most-once': '/concepts/delivery-guarantees',
  authentication: '/guides/operating/security',
  authorization: '/guides/operating/security',
  'automatic reconnections': '/reference/CLUSTER',
  backpressure: '/concepts/transport',
  backup: '/guides/operating/backup',
  'backward compatibility': '/limits',
  benchmark: '/performance',
  cancellation: '/guides/operating/deploying',
  'capacity planning': '/guides/operating/driver',
  'change the cluster size': '/guides/operating/members',
  'clock skew': '/guides/operating/cluster',
  clustering: '/guides/aeron/cluster',
  'command-line flags': '/reference/PROGRAMS',
  concurrency: '/guides/topics/getting-started',
  'configuration file': '/reference/CONFIG',
  'congestion control': '/guides/aeron/udp',
  'connection events': '/reference/CLUSTER',
  'consumer group': '/guides/topics/getting-started',
  'consumer lag': '/guides/topics/operating',
  'context propagation': '/guides/typed/operating',
  CORS: '/guides/topics/gateway',
  'data corruption': '/guides/operating/recovering',
  'dead letter queue': '/guides/topics/getting-started',
  deduplication: '/guides/topics/getting-started',
  'delayed messages': '/guides/topics/messages',
  'delivery guarantees': '/concepts/delivery-guarantees',
  determinism: '/concepts/cluster',
  'disaster recovery': '/guides/operating/recovering',
  'disk full': '/guides/operating/cluster',
  'distributed tracing': '/guides/typed/operating',
  DNS: '/guides/aeron/udp',
  Docker: '/guides/operating/containers',
  draining: '/guides/operating/deploying',
  durability: '/concepts/archive',
  'durable consumers': '/guides/aeron/archive',
  encryption: '/guides/operating/security',
  'environment variables': '/reference/CONFIG',
  'error handling': '/guides/typed/services',
  'exactly-once': '/guides/aeron/archive',
  'exponential backoff': '/guides/topics/getting-started',
  failover: '/concepts/cluster',
  'failure modes': '/concepts/cluster-faults',
  'fan-out': '/guides/aeron/fan-out',
  'fault injection': '/guides/aeron/cluster-testing',
  'feature flag': '/guides/second-release',
  FIFO: '/concepts/transport',
  firewall: '/guides/operating/production',
  'flow control': '/guides/aeron/udp',
  fsync: '/concepts/archive',
  gateway: '/guides/topics/gateway',
  'going to production': '/guides/operating/production',
  'graceful shutdown': '/guides/operating/deploying',
  Grafana: '/guides/operating/production',
  'hardware requirements': '/guides/operating/production',
  'health check': '/guides/operating/production',
  heartbeat: '/guides/operating/driver',
  Helm: '/guides/operating/containers',
  'high availability': '/concepts/cluster',
  idempotency: '/guides/typed/services',
  'integrity checks': '/concepts/archive-faults',
  JWT: '/guides/topics/gateway',
  'key rotation': '/guides/operating/security',
  Kubernetes: '/guides/operating/containers',
  latency: '/performance',
  'leader election': '/concepts/cluster',
  'leader failure': '/concepts/cluster',
  learner: '/guides/operating/members',
  limitations: '/limits',
  'linearizable reads': '/guides/aeron/cluster',
  'liveness probe': '/guides/operating/production',
  'log compaction': '/concepts/cluster',
  logging: '/guides/operating/monitoring',
  maintenance: '/guides/operating/cluster',
  'majority failure': '/guides/operating/recovering',
  'maximum message size': '/guides/aeron/ipc',
  'message ordering': '/concepts/transport',
  'message retention': '/guides/topics/messages',
  metrics: '/guides/operating/monitoring',
  migration: '/guides/typed/services',
  mirror: '/guides/operating/archive',
  monitoring: '/guides/operating/monitoring',
  'multi-tenancy': '/guides/topics/operating',
  multicast: '/guides/aeron/udp',
  NAT: '/guides/aeron/udp',
  'network partition': '/concepts/cluster',
  nginx: '/guides/topics/gateway',
  OpenTelemetry: '/guides/operating/monitoring',
  'packet loss': '/guides/aeron/udp',
  'performance tuning': '/guides/operating/driver',
  'point-in-time recovery': '/guides/operating/backup',
  'poison message': '/guides/topics/messages',
  ports: '/guides/operating/production',
  Prometheus: '/guides/operating/monitoring',
  'publish-subscribe': '/guides/aeron/coming-from-zeromq-or-nats',
  'queue groups': '/guides/aeron/coming-from-zeromq-or-nats',
  quorum: '/concepts/cluster',
  quotas: '/guides/topics/operating',
  'rate limiting': '/guides/operating/cluster',
  'read replica': '/guides/operating/members',
  'readiness probe': '/guides/operating/production',
  reconnect: '/guides/aeron/fan-out',
  'remove a member': '/guides/operating/members',
  'replace a failed member': '/guides/operating/members',
  replay: '/guides/aeron/archive',
  'request-reply': '/guides/aeron/udp',
  restore: '/guides/operating/backup',
  retention: '/guides/operating/archive',
  retransmission: '/concepts/transport',
  retry: '/guides/topics/messages',
  'reverse proxy': '/guides/topics/gateway',
  'role-based access control': '/guides/operating/security',
  rollback: '/guides/second-release',
  'rolling restart': '/guides/operating/cluster',
  'rolling upgrade': '/guides/second-release',
  'runtime reconfiguration': '/guides/operating/members',
  'schema evolution': '/guides/aeron/sbe',
  'sequence numbers': '/guides/topics/getting-started',
  serialization: '/guides/aeron/sbe',
  'server-sent events': '/guides/topics/gateway',
  'slow consumer': '/guides/aeron/fan-out',
  snapshot: '/reference/CLUSTER',
  'space quota': '/guides/topics/operating',
  'split brain': '/concepts/cluster',
  'stale reads': '/guides/typed/operating',
  'state machine': '/concepts/cluster',
  'supported platforms': '/platforms',
  systemd: '/guides/operating/production',
  TLS: '/guides/topics/gateway',
  'TLS termination': '/guides/topics/gateway',
  tracing: '/guides/typed/operating',
  transaction: '/guides/topics/messages',
  'transactional outbox': '/guides/typed/with-topics',
  troubleshooting: '/guides/operating/troubleshooting',
  'unit testing': '/guides/typed/services',
  validation: '/guides/aeron/cluster',
  versioning: '/limits',
  WebSocket: '/guides/topics/gateway',
  'worker threads': '/guides/aeron/ipc',
};

/** @returns a function that lists the visible results for a term. */
async function loadSearch(outDir) {
  const chunks = join(outDir, 'assets', 'chunks');
  const name = readdirSync(chunks).find((each) => each.startsWith('@localSearchIndex'));
  if (name === undefined) {
    throw new Error(`the site has no search index: directory=${chunks}`);
  }
  const { default: json } = await import(pathToFileURL(join(chunks, name)).href);
  const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], searchOptions });
  return (term) =>
    index
      .search(term)
      .slice(0, VISIBLE_RESULTS)
      .map(({ id }) => id);
}

/** @throws Error that lists each term that does not lead to its page. */
export async function checkSearch(outDir) {
  const search = await loadSearch(outDir);
  const expected = Object.entries(EXPECTED_PAGES);
  const misses = expected
    .filter(([term, page]) => !search(term).some((id) => id.includes(page)))
    .map(([term, page]) => `term="${term}" page=${page} found=${search(term)}`);
  if (misses.length > 0) {
    throw new Error(`the search misses ${misses.length} of ${expected.length} terms:\n${misses.join('\n')}`);
  }
  console.log(`the search finds all ${expected.length} terms`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const outDir = fileURLToPath(new URL('dist', import.meta.url));
  const terms = process.argv.slice(2);
  if (terms.length === 0) {
    await checkSearch(outDir);
  } else {
    const search = await loadSearch(outDir);
    console.log(terms.map((term) => [term, ...search(term)].join('\n  ')).join('\n'));
  }
}
