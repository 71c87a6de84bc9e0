// SPDX-License-Identifier: Apache-2.0
/**
 * Takes the place of scheduler, kubelet, container engine and DNS. It runs the command of each pod with its user,
 * variables, volumes, probes and network policy, in a network namespace with a new address. This clone stands for the
 * files of the image.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { shell, timed } from '../chaos/machine.ts';
import { environmentOf, type Fixture, parseDockerfile } from '../packaging/support/dockerfile.ts';
import { Subprocess } from '../support/child.ts';
import { API_ADDRESS, API_PORT, type ControlPlane, ignoreIfGone } from './control-plane.ts';

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

interface Volume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly emptyDir?: { readonly sizeLimit: string };
  readonly configMap?: { readonly name: string };
  readonly secret?: {
    readonly secretName: string;
    readonly defaultMode: number;
    readonly items?: readonly { readonly key: string }[];
  };
}

interface Container extends Readonly<Record<'startupProbe' | 'livenessProbe' | 'readinessProbe', Probe>> {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
  readonly securityContext: { readonly readOnlyRootFilesystem?: boolean };
}

interface IngressRule {
  readonly ports: readonly { readonly protocol: string; readonly port?: number }[];
  readonly from: readonly { readonly podSelector: { readonly matchLabels: Record<string, string> } }[];
}

interface Pod {
  readonly metadata: { name: string; uid: string; labels: Record<string, string>; deletionTimestamp?: string };
  readonly spec: {
    readonly containers: readonly [Container];
    readonly initContainers?: readonly Container[];
    readonly volumes: readonly Volume[];
    readonly hostname: string;
    readonly subdomain: string;
    readonly serviceAccountName: string;
    readonly terminationGracePeriodSeconds: number;
    readonly securityContext: Readonly<Record<'runAsUser' | 'runAsGroup' | 'fsGroup', number>>;
  };
}

export interface RunningPod {
  readonly pod: Pod;
  readonly address: string;
  isReady: boolean;
  isDeleted: boolean;
  /** Of the container. It leads a process group. */
  process?: Subprocess;
}

export const NAMESPACE = 'shop';
export const OBJECTS = `/api/v1/namespaces/${NAMESPACE}`;
const ROOT = join(import.meta.dirname, '..', '..');
const IMAGE = parseDockerfile(readFileSync(join(ROOT, 'container', 'Dockerfile'), 'utf8')).find(
  ({ name }) => name === 'cluster',
) as Fixture;
const HOSTS_LENGTH = 4096;
/** The test itself stands for a pod with these labels, and for the machine that sends the probes. */
const HOST_LABELS = { 'bank-client': 'true', 'bank-monitor': 'true' };

export class Kubelet {
  /** By name. */
  readonly pods = new Map<string, RunningPod>();
  /** The output of all containers. */
  readonly lines: string[] = [];
  /** What a healthy cluster never needs: a restart of a container, or a kill after the grace period. */
  readonly incidents: string[] = [];
  /** The pods that are not started, as if their machine were down. */
  readonly blockedNames = new Set<string>();
  readonly #plane: ControlPlane;
  readonly #directory: string;
  #addressCount = 1;

  constructor(plane: ControlPlane, directory: string) {
    this.#plane = plane;
    this.#directory = directory;
    writeFileSync(join(directory, 'hosts'), '');
    shell(`mount --bind ${directory}/hosts /etc/hosts`);
    this.#publishNames();
  }

  /** Runs forever. */
  async run(): Promise<never> {
    const seen = new Set<string>();
    for (; ; await delay(300)) {
      for (const pod of (await this.#plane.call<{ items: Pod[] }>(`${OBJECTS}/pods`)).items) {
        const { name, uid } = pod.metadata;
        const running = this.pods.get(name);
        if (running?.pod.metadata.uid === uid) {
          running.isDeleted ||= pod.metadata.deletionTimestamp !== undefined;
        } else if (running === undefined && !seen.has(uid) && !this.blockedNames.has(name)) {
          seen.add(uid);
          void this.#runPod(pod);
        }
      }
    }
  }

  /** Kills all processes of a pod together, as the loss of its machine does. */
  async crash(name: string): Promise<void> {
    const running = this.pods.get(name) as RunningPod;
    this.blockedNames.add(name);
    running.isDeleted = true;
    killGroup(running.process);
    await this.#plane.call(`${OBJECTS}/pods/${name}`, 'DELETE', { gracePeriodSeconds: 0 });
  }

  async #runPod(pod: Pod): Promise<void> {
    const { name, uid } = pod.metadata;
    const number = ++this.#addressCount;
    const running: RunningPod = { pod, address: `10.78.0.${number}`, isReady: false, isDeleted: false };
    const [space, path] = [`pod${number}`, `${OBJECTS}/pods/${name}`];
    this.pods.set(name, running);
    await this.#plane.call(`${path}/binding`, 'POST', { metadata: { name }, target: { kind: 'Node', name: space } });
    shell(`ip netns add ${space}; ip link add name ${space} type veth peer name eth0 netns ${space}
      ip link set ${space} master hub up; ip -n ${space} addr add ${running.address}/24 dev eth0
      ip -n ${space} link set lo up; ip -n ${space} link set eth0 up`);
    this.#publishNames();
    await this.#applyPolicies(pod, space);
    const sources = await this.#prepareVolumes(pod, join(this.#directory, space));
    for (const container of pod.spec.initContainers ?? []) {
      const { code: status } = await this.#spawn(pod, container, space, sources).exited;
      if (status !== 0) {
        this.incidents.push(`an init container of ${name} has failed: status=${status}`);
      }
    }
    while (!running.isDeleted) {
      await this.#runContainer(running, this.#spawn(pod, pod.spec.containers[0], space, sources));
    }
    shell(`ip link del ${space}; ip netns del ${space}`);
    this.pods.delete(name);
    this.#publishNames();
    await this.#plane.call(path, 'DELETE', { gracePeriodSeconds: 0, preconditions: { uid } }).catch(ignoreIfGone);
  }

  /** Filters as a network plug-in does. All other pods have the labels of this one. */
  async #applyPolicies({ metadata }: Pod, space: string): Promise<void> {
    const path = `/apis/networking.k8s.io/v1/namespaces/${NAMESPACE}/networkpolicies`;
    const { items } = await this.#plane.call<{ items: { spec: { ingress: IngressRule[] } }[] }>(path);
    const senders: [string, Record<string, string>][] = [
      [API_ADDRESS, HOST_LABELS],
      [`!= ${API_ADDRESS}`, metadata.labels],
    ];
    const rules = items
      .flatMap(({ spec }) => spec.ingress)
      .flatMap(({ from, ports }) =>
        senders
          .filter(([, labels]) =>
            from.some(({ podSelector }) =>
              Object.entries(podSelector.matchLabels).every(([key, value]) => labels[key] === value),
            ),
          )
          .flatMap(([address]) =>
            ports.map(
              ({ protocol, port = '1-65535' }) => `ip saddr ${address} ${protocol.toLowerCase()} dport ${port} accept;`,
            ),
          ),
      );
    const chain = `type filter hook input priority 0; policy drop; iif lo accept; ct state established,related accept; ${rules.join(' ')}`;
    if (items.length > 0) {
      shell(`ip netns exec ${space} nft 'table ip policies { chain incoming { ${chain} }; }'`);
    }
  }

  /** @returns the directory of each volume, by its name. */
  async #prepareVolumes({ spec }: Pod, podDirectory: string): Promise<Map<string, string>> {
    const sources = new Map<string, string>();
    for (const volume of spec.volumes) {
      const { name } = volume;
      let source = join(podDirectory, name);
      if (volume.persistentVolumeClaim !== undefined) {
        const path = `${OBJECTS}/persistentvolumeclaims/${volume.persistentVolumeClaim.claimName}`;
        source = join(this.#directory, (await this.#plane.call<Pod>(path)).metadata.uid);
      }
      mkdirSync(source, { recursive: true });
      if (volume.emptyDir !== undefined) {
        shell(`mount -t tmpfs -o size=${volume.emptyDir.sizeLimit.replace('i', '')} none ${source}`);
      } else if (volume.persistentVolumeClaim === undefined) {
        const mode = (volume.secret?.defaultMode ?? 0o644) | 0o440;
        for (const [file, content] of await this.#filesOf(volume, spec.serviceAccountName)) {
          writeFileSync(join(source, file), content, { mode });
        }
      }
      const isWritable = (volume.persistentVolumeClaim ?? volume.emptyDir) !== undefined;
      shell(`chgrp -R ${spec.securityContext.fsGroup} ${source}; chmod ${isWritable ? 2775 : 755} ${source}`);
      sources.set(name, source);
    }
    return sources;
  }

  async #filesOf({ configMap, secret }: Volume, account: string): Promise<[string, string][]> {
    const dataOf = async (path: string) =>
      Object.entries((await this.#plane.call<{ data: Record<string, string> }>(`${OBJECTS}/${path}`)).data);
    if (configMap !== undefined) {
      return dataOf(`configmaps/${configMap.name}`);
    }
    if (secret !== undefined) {
      return (await dataOf(`secrets/${secret.secretName}`))
        .filter(([name]) => secret.items?.some(({ key }) => key === name) !== false)
        .map(([name, text]) => [name, atob(text)]);
    }
    // The API server has added this volume for the service account.
    const path = `${OBJECTS}/serviceaccounts/${account}/token`;
    const { status } = await this.#plane.call<{ status: { token: string } }>(path, 'POST', { spec: {} });
    return [['token', status.token], ['namespace', NAMESPACE], ...(await dataOf('configmaps/kube-root-ca.crt'))];
  }

  #spawn(
    { metadata, spec }: Pod,
    container: Container,
    space: string,
    sources: ReadonlyMap<string, string>,
  ): Subprocess {
    // The sources lie below /tmp, so the volume that covers it comes last.
    const mounts = [...container.volumeMounts]
      .sort((a, b) => Number(a.mountPath === '/tmp') - Number(b.mountPath === '/tmp'))
      .map(
        ({ name, mountPath, readOnly }) =>
          `mkdir -p ${mountPath}; mount --bind -o ${readOnly ? 'ro' : 'rw'} ${sources.get(name)} ${mountPath}`,
      );
    const readOnlyPaths = container.securityContext.readOnlyRootFilesystem
      ? ['/', '/run', '/opt', '/opt/aeron', '/var/lib']
      : [];
    const env: Record<string, string> = {
      ...environmentOf(IMAGE),
      PATH: `/opt/aeron/node_modules/.bin:/run/bin:${process.env['PATH']}`,
      KUBERNETES_SERVICE_HOST: API_ADDRESS,
      KUBERNETES_SERVICE_PORT: `${API_PORT}`,
    };
    const defined: Record<string, string> = {};
    const expand = (text: string): string => text.replace(/\$\((\w+)\)/g, (all, name) => defined[name] ?? all);
    for (const { name, value = '', valueFrom } of container.env) {
      const field = valueFrom?.fieldRef.fieldPath;
      const label = metadata.labels[field?.split("'")[1] ?? ''];
      defined[name] = field === 'metadata.name' ? metadata.name : (label ?? expand(value));
    }
    const { runAsUser, runAsGroup, fsGroup } = spec.securityContext;
    const script = `mount -t tmpfs -o mode=755 none /run; mkdir -p /run/bin /run/image; touch /run/bin/node
      mount --bind ${process.execPath} /run/bin/node; mount --bind ${ROOT} /run/image
      mount -t tmpfs none /opt; mkdir /opt/aeron; mount --bind /run/image /opt/aeron; mount -t tmpfs none /var/lib
      ${mounts.join('\n')}
      ${readOnlyPaths.map((path) => `mount -o remount,bind,ro ${path}`).join('\n')}
      cd /opt/aeron; exec setpriv --reuid ${runAsUser} --regid ${runAsGroup} --groups ${fsGroup} "$@"`;
    const words = [...container.command, ...container.args].map(expand);
    const child = new Subprocess('ip', ['netns', 'exec', space, 'sh', '-ec', script, 'sh', ...words], {
      env: { ...env, ...defined },
      detached: true,
    });
    for (const input of [child.process.stdout, child.process.stderr].filter((each) => each !== null)) {
      createInterface({ input }).on('line', (line) => {
        this.lines.push(`${metadata.name}: ${line}`);
        appendFileSync(join(this.#directory, 'pods.log'), timed(`${metadata.name}: ${line}\n`));
      });
    }
    return child;
  }

  async #runContainer(running: RunningPod, child: Subprocess): Promise<void> {
    const { metadata, spec } = running.pod;
    running.process = child;
    const isWanted = (): boolean => !child.hasExited && !running.isDeleted;
    void this.#probe(running, isWanted);
    while (isWanted()) {
      await delay(100);
    }
    if (!running.isDeleted) {
      this.incidents.push(`${metadata.name} has ended: status=${child.process.exitCode ?? child.process.signalCode}`);
      await delay(1000);
    }
    child.signal('SIGTERM');
    if ((await Promise.race([child.exited, delay(1000 * spec.terminationGracePeriodSeconds)])) === undefined) {
      this.incidents.push(`${metadata.name} was killed after its grace period`);
    }
    killGroup(child);
    await this.#showReadiness(running, false);
  }

  async #probe(running: RunningPod, isWanted: () => boolean): Promise<void> {
    const [{ ports, startupProbe, livenessProbe, readinessProbe }] = running.pod.spec.containers;
    /** @param onResult gets a success, or the failure that reaches the threshold. @returns whether to continue. */
    const repeat = async (probe: Probe, onResult: (isSuccess: boolean) => boolean | Promise<boolean>) => {
      const { httpGet, failureThreshold, periodSeconds, timeoutSeconds } = probe;
      const port = ports.find(({ name }) => name === httpGet.port)?.containerPort;
      for (let failureCount = 0; isWanted(); await delay(1000 * periodSeconds)) {
        const signal = AbortSignal.timeout(1000 * timeoutSeconds);
        const response = await fetch(`http://${running.address}:${port}${httpGet.path}`, { signal }).catch(() => null);
        failureCount = response?.ok ? 0 : failureCount + 1;
        if (isWanted() && failureCount % failureThreshold === 0 && !(await onResult(failureCount === 0))) {
          return;
        }
      }
    };
    const killUnless = (isSuccess: boolean): boolean => isSuccess || (running.process?.signal('SIGTERM') ?? false);
    await repeat(startupProbe, (isSuccess) => !killUnless(isSuccess));
    void repeat(livenessProbe, killUnless);
    await repeat(readinessProbe, (isReady) => this.#showReadiness(running, isReady).then(() => true));
  }

  async #showReadiness(running: RunningPod, isReady: boolean): Promise<void> {
    if (isReady !== running.isReady) {
      const { name, uid } = running.pod.metadata;
      const condition = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date() };
      const patch = { metadata: { uid }, status: { phase: 'Running', conditions: [condition] } };
      await this.#plane.call(`${OBJECTS}/pods/${name}/status`, 'PATCH', patch).catch(ignoreIfGone);
      running.isReady = isReady;
    }
  }

  /** Overwrites the file in place: a process that reads it meanwhile must not find it empty. */
  #publishNames(): void {
    const lines = [...this.pods.values()].map(
      ({ address, pod: { spec } }) => `${address} ${spec.hostname}.${spec.subdomain}.${NAMESPACE}.svc.cluster.local\n`,
    );
    const text = `127.0.0.1 localhost\n${lines.join('')}`.padEnd(HOSTS_LENGTH, '\n');
    writeFileSync(join(this.#directory, 'hosts'), text, { flag: 'r+' });
  }
}

function killGroup(child: Subprocess | undefined): void {
  try {
    child?.signalGroup('SIGKILL');
  } catch {
    // All of its processes have exited.
  }
}
