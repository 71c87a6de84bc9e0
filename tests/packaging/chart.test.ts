// SPDX-License-Identifier: Apache-2.0
/** Renders the Helm chart. tests/kubernetes/main.ts runs it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resolveSettings } from '@aeron/core/internal';
import { parseAllDocuments } from 'yaml';
import { gatewayOf, gatewaySettings } from '../../packages/topics/src/tool/gateway-settings.ts';
import { describeUnless } from '../support/skips.ts';

const ROOT = join(__dirname, '..', '..');
const CHART = join(ROOT, 'container', 'chart');
const INSTALL_LIMIT_MS = 60_000;

function findHelm(): string | undefined {
  const prefix = join(ROOT, '.build', 'helm');
  const find = () => ['helm', join(prefix, 'bin', 'helm')].find((path) => spawnSync(path, ['version']).status === 0);
  if (find() === undefined) {
    const args = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', 'kubernetes-helm'];
    spawnSync('micromamba', args, { timeout: INSTALL_LIMIT_MS });
  }
  return find();
}

const helm = findHelm();

function render(...settings: string[]) {
  const args = ['template', 'bank', CHART, '--kube-version=1.34.0', ...settings.map((each) => `--set=${each}`)];
  const text = execFileSync(`${helm}`, args, { encoding: 'utf8', stdio: 'pipe' });
  const objects = parseAllDocuments(text).map((document) => document.toJS());
  return (kind: string) => objects.find((each) => each?.kind === kind);
}

describeUnless(helm === undefined ? 'the test needs Helm or micromamba' : undefined)(
  'the chart, if Helm is there or micromamba can install it',
  () => {
    it('demands keys, has the same pods for all replicas, and sets the variables that its commands read', () => {
      expect(() => render()).toThrow('the members need keys');
      const trustsNetwork = (setting: string): boolean =>
        JSON.stringify(render(setting)('StatefulSet')).includes('AERON_SECURITY_TRUST_NETWORK');
      expect(['keys.secretName=keys', 'keys.insecure=true'].map(trustsNetwork)).toEqual([false, true]);
      const three = render('keys.secretName=keys');
      const { replicas, template } = render('keys.secretName=keys', 'replicas=5')('StatefulSet').spec;
      expect([replicas, template]).toEqual([5, three('StatefulSet').spec.template]);

      const program = readFileSync(join(CHART, 'files', 'pod.mjs'), 'utf8');
      expect(three('ConfigMap').data['pod.mjs'].trim()).toBe(program.trim());
      const names: string[] = template.spec.containers[0].env.map(({ name }: { name: string }) => name);
      expect(names).toEqual(expect.arrayContaining([...(program.match(/(?<=env\.)(POD|MEMBER)_\w+/g) ?? [])]));
      const settings = readFileSync(join(ROOT, 'docs', 'reference', 'CONFIG.md'), 'utf8')
        .toUpperCase()
        .replaceAll('.', '_');
      expect(names.filter((name) => name.startsWith('AERON_') && !settings.includes(`\`${name}\``))).toEqual([]);
    });

    it('opens the gateway only with tokens, and with TLS or proxies', () => {
      const open = (...settings: string[]) => render('gateway.enabled=true', 'keys.secretName=keys', ...settings);
      const proxies = 'gateway.proxies={10.0.0.0/8,fd00::/8}';
      expect(() => open()).toThrow('the gateway needs TLS');
      expect(() => open(proxies, 'keys.secretName=', 'keys.insecure=true')).toThrow('the gateway needs tokens');
      expect(() => open(proxies, 'gateway.serviceType=NodePort')).toThrow('needs gateway.tlsSecretName');

      const provider = ['jwks', 'issuer', 'audience'].map((name) => `gateway.provider.${name}=${name}`);
      const chart = open(proxies, 'gateway.tlsSecretName=tls', 'gateway.revokedConfigMap=no', ...provider);
      const [{ env, volumeMounts }] = chart('StatefulSet').spec.template.spec.containers;
      const variables = Object.fromEntries(env.map(({ name, value }: Record<string, string>) => [name, value]));
      const options = JSON.parse(variables.MEMBER_GATEWAY);
      expect(options).toMatchObject({ address: '0.0.0.0:9080', proxies: ['10.0.0.0/8', 'fd00::/8'] });
      const ofProgram = gatewayOf(resolveSettings(gatewaySettings, { environment: variables, properties: {} }));
      expect({ ...Object(ofProgram), origins: [] }).toEqual(options);
      expect(volumeMounts.map(({ mountPath }: Record<string, string>) => mountPath)).toEqual(
        expect.arrayContaining([options.tls.keyFile, options.revokedFile].map(dirname)),
      );
      expect(chart('NetworkPolicy').spec.ingress).toContainEqual({
        ports: [{ protocol: 'TCP', port: 9080 }],
        from: [{ podSelector: { matchLabels: { 'bank-client': 'true' } } }],
      });
    });

    it('limits memory, files, keys and network by default', () => {
      const chart = render('keys.secretName=keys');
      const { containers, initContainers, volumes } = chart('StatefulSet').spec.template.spec;
      const volumeOf = (name: string) => volumes.find((each: { name: string }) => each.name === name);
      const heapOf = ({ env }: { env: { name: string; value: string }[] }) =>
        env.filter(({ name }) => name === 'NODE_OPTIONS').map(({ value }) => value);
      for (const container of [...containers, ...initContainers]) {
        const memory = { memory: '5120Mi' };
        expect(container).toMatchObject({
          securityContext: { readOnlyRootFilesystem: true },
          resources: { limits: memory, requests: memory },
        });
      }
      expect([heapOf(containers[0]), volumeOf('shared-memory').emptyDir.sizeLimit]).toEqual([
        ['--max-old-space-size=2048'],
        '2048Mi',
      ]);
      const larger = render('keys.secretName=keys', 'memory.limitMiB=8192', 'env.NODE_OPTIONS=--trace-gc');
      expect(heapOf(larger('StatefulSet').spec.template.spec.containers[0])).toEqual([
        '--max-old-space-size=5120 --trace-gc',
      ]);
      const withGateway = render('keys.secretName=keys', 'gateway.enabled=true', 'gateway.tlsSecretName=tls');
      expect(heapOf(withGateway('StatefulSet').spec.template.spec.containers[0])).toEqual([
        '--max-old-space-size=1280',
      ]);
      expect(() => render('keys.secretName=keys', 'memory.limitMiB=3072')).toThrow('heapMiB=0');
      expect(() => render('keys.secretName=keys', 'resources.limits.memory=1Gi')).toThrow('set memory.limitMiB');

      const secrets = containers[0].volumeMounts.flatMap(({ name }: { name: string }) => volumeOf(name)?.secret ?? []);
      expect(secrets).toMatchObject([{ items: [{ key: 'peers.txt' }] }]);

      // A rule without peers, or a peer without labels, would admit every peer.
      type Rule = { ports: object[]; from: { podSelector: { matchLabels: object } }[] };
      const rules = chart('NetworkPolicy').spec.ingress.map(({ ports, from }: Rule) => [
        ...ports,
        ...from.map(({ podSelector }) => Object.keys(podSelector.matchLabels).at(-1)),
      ]);
      expect(rules).toEqual([
        [{ protocol: 'UDP' }, 'app.kubernetes.io/instance', 'bank-replica'],
        [{ protocol: 'UDP', port: 9000 }, { protocol: 'UDP', port: 9002 }, 'bank-client'],
        [{ protocol: 'TCP', port: 9100 }, 'bank-monitor'],
      ]);
    });
  },
);
