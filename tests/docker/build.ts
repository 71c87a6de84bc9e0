// SPDX-License-Identifier: Apache-2.0
/**
 * Builds the guest's root file system and our images, without a daemon. The guest has no network, so everything that
 * needs a registry is built here. The two Debian roots are cached for later runs.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { IMAGES, ROOT } from './machine.ts';

/** Outside the clone, so that no tool searches these file systems. */
const CACHE = '/var/cache/aeron-docker-test';
/** Debian 13 has Docker 26, Compose 2.26 and systemd 257. Its `cloud` kernel has no 9p. */
const GUEST_PACKAGES = [
  'linux-image-amd64 systemd systemd-sysv udev dbus kmod procps iproute2 iptables apparmor qemu-guest-agent',
  'docker.io docker-cli docker-compose libstdc++6 libatomic1',
].flatMap((line) => line.split(' '));
const BUILDAH = ['--root', join(CACHE, 'storage'), '--runroot', join(CACHE, 'run')];
/** The format OCI has no health checks. */
const BUILDAH_ENVIRONMENT = { BUILDAH_ISOLATION: 'chroot', BUILDAH_FORMAT: 'docker' };

export function run(program: string, ...args: string[]): string {
  const env = { ...process.env, ...BUILDAH_ENVIRONMENT };
  return execFileSync(program, args, { cwd: ROOT, env, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 }).trim();
}

const buildah = (...args: string[]): string => run('buildah', ...BUILDAH, ...args);

/** @returns the directory of a Debian root. */
function debianRoot(suite: string, options: readonly string[]): string {
  const path = join(CACHE, `${suite}-${createHash('sha256').update(options.join()).digest('hex').slice(0, 8)}`);
  if (!existsSync(path)) {
    mkdirSync(CACHE, { recursive: true });
    // A run that was killed can leave mounts in its directory, so that is never reused or deleted.
    const partial = `${path}.${process.pid}`;
    const slim = ['doc', 'man', 'locale'].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`);
    run('mmdebstrap', '--mode=root', ...slim, ...options, suite, partial);
    renameSync(partial, path);
  }
  return path;
}

export function guestRoot(): string {
  const root = debianRoot('trixie', ['--variant=apt', `--include=${GUEST_PACKAGES}`]);
  const files = {
    'etc/fstab': '/dev/vda / ext4 defaults 0 1\nshare /share 9p trans=virtio,version=9p2000.L,msize=524288 0 0\n',
    // The guide's name for the host, as Debian's installer maps it.
    'etc/hostname': 'vault\n',
    'etc/hosts': '127.0.0.1 localhost\n127.0.1.1 vault\n',
    'etc/resolv.conf': '',
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(root, name), text);
  }
  mkdirSync(join(root, 'share'), { recursive: true });
  return root;
}

/** Stands in for Docker Hub's `node:26-slim`: Debian 12, the Node and npm of this run, and the user `node`. */
function buildBaseImage(): void {
  const container = buildah('from', 'scratch');
  const root = buildah('mount', container);
  run('cp', '-a', `${debianRoot('bookworm', ['--variant=minbase', '--include=libatomic1'])}/.`, root);
  run('useradd', '--root', root, '--uid', '1000', '--create-home', 'node');
  cpSync(process.execPath, join(root, 'usr/local/bin/node'));
  const npm = dirname(dirname(realpathSync(run('which', 'npm'))));
  run('cp', '-aL', npm, join(root, 'usr/local/lib/npm'));
  symlinkSync('../lib/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'));
  buildah('config', '--env', 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', container);
  buildah('commit', '--rm', container, baseImage());
}

const baseImage = (): string => `node:${process.versions.node}-slim`;

/** Builds each target of container/Dockerfile, and writes them all into one file for `docker load`. */
export function buildImages(path: string): void {
  if (!buildah('images', '--format', '{{.Name}}:{{.Tag}}').includes(baseImage())) {
    buildBaseImage();
  }
  // npm needs this machine's cache and certificates. They are mounted, so that no image contains them.
  const certificates = process.env['NODE_EXTRA_CA_CERTS'];
  const npmrc = join(CACHE, 'npmrc');
  const settings = [`registry=${run('npm', 'config', 'get', 'registry')}`, 'prefer-offline=true'];
  writeFileSync(npmrc, [...settings, ...(certificates ? ['cafile=/run/ca.pem'] : [])].join('\n'));
  const mounts = [
    `${npmrc}:/root/.npmrc:ro`,
    `${run('npm', 'config', 'get', 'cache')}:/root/.npm`,
    ...(certificates ? [`${certificates}:/run/ca.pem:ro`] : []),
  ];
  const options = [
    ...['--layers', '--pull-never', '-f', 'container/Dockerfile', `--build-arg=NODE_VERSION=${process.versions.node}`],
    '--ulimit=nofile=16384:16384', // npm needs more than Buildah's default of 1,024
    ...mounts.map((mount) => `--volume=${mount}`),
  ];
  const merged = `${path}.parts`;
  mkdirSync(merged, { recursive: true });
  // Under emulation, loading is slow. In one file, the images share their base layer.
  const manifests = Object.entries(IMAGES).flatMap(([target, name]) => {
    buildah('bud', ...options, '--target', target, '-t', name, '.');
    rmSync(path, { force: true });
    buildah('push', name, `docker-archive:${path}:${name}:latest`);
    run('tar', '-xf', path, '-C', merged);
    return JSON.parse(readFileSync(join(merged, 'manifest.json'), 'utf8'));
  });
  writeFileSync(join(merged, 'manifest.json'), JSON.stringify(manifests));
  run('tar', '-cf', path, '-C', merged, '.');
  rmSync(merged, { recursive: true });
}

/** Deletes the layers of all builds, which take more than 1 GiB each time. */
export function pruneImages(): void {
  buildah('rmi', '--all', '--force');
}
