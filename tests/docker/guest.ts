// SPDX-License-Identifier: Apache-2.0
/** A Debian guest in QEMU, without a network card. It shares one directory, and QEMU's guest agent starts its jobs. */
import { spawnSync } from 'node:child_process';
import { on, once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Subprocess } from '../support/child.ts';
import { run } from './build.ts';
import { type Machine, type Result, until } from './machine.ts';

const QEMU = 'qemu-system-x86_64';
const KVM = ['-accel', 'kvm', '-cpu', 'host', '-smp', '2'];
/**
 * With `-icount`, the clock of a busy guest advances by 1 ns for each instruction. So the guest is an equally slow
 * machine under any load on the host, and keeps the shipped timeouts. This CPU has no AVX, which QEMU emulates slowly.
 */
const EMULATION = ['-accel', 'tcg,tb-size=1024', '-icount', 'shift=0', '-cpu', 'Westmere'];
const BARE = ['-nic', 'none', '-display', 'none', '-no-reboot'];
const KERNEL_OPTIONS = [
  'root=/dev/vda rw console=ttyS0 mitigations=off tsc=reliable nowatchdog quiet',
  // This unit compiles the profiles of desktop applications. Docker loads its own profile.
  'systemd.mask=apparmor.service',
].join(' ');
const KVM_PROBE_MS = 10_000;
const AGENT_TIMEOUT_MS = 60_000;

/** Some nested hypervisors have /dev/kvm but can't run a standard kernel. This boots one until it misses its disk. */
function hasWorkingKvm(kernel: string): boolean {
  const args = [
    ...KVM,
    ...BARE,
    '-m',
    '512',
    '-serial',
    'stdio',
    '-kernel',
    kernel,
    '-append',
    'console=ttyS0 panic=-1',
  ];
  return spawnSync(QEMU, args, { encoding: 'utf8', timeout: KVM_PROBE_MS }).stdout.includes('Unable to mount root');
}

export class Guest implements Machine {
  readonly usesKvm: boolean;
  readonly #root: string;
  readonly #directory: string;
  #qemu: Subprocess | undefined;

  /** @param directory gets the disk and the console's output. The guest sees its subdirectory `share`. */
  constructor(root: string, directory: string) {
    this.#root = root;
    this.#directory = directory;
    this.usesKvm = hasWorkingKvm(join(root, 'vmlinuz'));
    run('mke2fs', '-q', '-t', 'ext4', '-d', root, join(directory, 'disk.raw'), '32G');
    process.once('exit', () => this.#qemu?.signal('SIGKILL'));
  }

  async boot(): Promise<void> {
    const args = [
      ...(this.usesKvm ? KVM : EMULATION),
      ...[...BARE, '-m', '6144', '-device', 'virtio-rng-pci'],
      ...['-kernel', join(this.#root, 'vmlinuz'), '-initrd', join(this.#root, 'initrd.img'), '-append', KERNEL_OPTIONS],
      // Only the guest fails in this test, so this machine need not flush its own cache.
      ...['-drive', 'file=disk.raw,format=raw,if=virtio,cache=unsafe'],
      ...['-chardev', 'file,id=console,path=console.log,append=on', '-serial', 'chardev:console'],
      ...['-virtfs', 'local,path=share,mount_tag=share,security_model=none'],
      ...['-device', 'virtio-serial', '-chardev', 'socket,id=agent,path=agent.sock,server=on,wait=off'],
      ...['-device', 'virtserialport,chardev=agent,name=org.qemu.guest_agent.0'],
    ];
    this.#qemu = new Subprocess(QEMU, args, { cwd: this.#directory });
    await until('the guest agent', () => {
      this.#checkRunning();
      return this.#request('guest-ping', {}).then(
        () => true,
        () => false,
      );
    });
    await this.run('systemctl start docker');
  }

  async run(script: string): Promise<Result> {
    const name = `job-${crypto.randomUUID()}`;
    const path = join(this.#directory, 'share', name);
    writeFileSync(`${path}.sh`, script);
    await this.#start(`cd /share; HOME=/root bash -e ${name}.sh >${name}.out 2>&1; echo $? >${name}.code`);
    const code = (): string => (existsSync(`${path}.code`) ? readFileSync(`${path}.code`, 'utf8') : '');
    await until(script, () => {
      this.#checkRunning();
      return code() !== '';
    });
    return { code: Number(code()), output: readFileSync(`${path}.out`, 'utf8') };
  }

  async reboot(): Promise<void> {
    await this.#start('sleep 1; systemctl reboot');
    await until('the shutdown of the guest', () => !this.#qemu?.isRunning);
    await this.boot();
  }

  async cutPower(): Promise<void> {
    await this.close();
    await this.boot();
  }

  async close(): Promise<void> {
    await this.#qemu?.kill('SIGKILL');
  }

  #checkRunning(): void {
    if (!this.#qemu?.isRunning) {
      throw new Error(`QEMU has exited: see ${join(this.#directory, 'console.log')}\n${this.#qemu?.output}`);
    }
  }

  #start(command: string): Promise<void> {
    return this.#request('guest-exec', { path: '/bin/sh', arg: ['-c', command] });
  }

  /** The id distinguishes the response from those to requests that timed out while the guest was booting. */
  async #request(execute: string, args: object): Promise<void> {
    const id = crypto.randomUUID();
    const socket = connect(join(this.#directory, 'agent.sock'));
    try {
      await once(socket, 'connect');
      socket.write(`${JSON.stringify({ execute, arguments: args, id })}\n`);
      const signal = AbortSignal.timeout(AGENT_TIMEOUT_MS);
      for await (const [line] of on(createInterface({ input: socket }), 'line', { signal })) {
        const response = JSON.parse(line);
        if (response.id === id && response.error !== undefined) {
          throw new Error(`the guest agent rejected ${execute}: ${line}`);
        }
        if (response.id === id) {
          return;
        }
      }
    } finally {
      socket.destroy();
    }
  }
}
