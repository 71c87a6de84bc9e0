// SPDX-License-Identifier: Apache-2.0
// Makes a process that `process.kill` terminates under Wine release its ports, as on Windows.
//
// A send takes two requests to the server of Wine 8: send_socket and set_async_direct_result. If the thread dies
// between them, the server never releases the socket. So the victim is frozen at a moment when none of its threads is
// in a socket call, and is killed then. It gets no notice, and can't clean up.
const assert = require('node:assert');

const ALL_ACCESS = 0x1f_ffff;
/** Of the structure CONTEXT on x64. */
const CONTEXT_LENGTH = 1232;
const CONTEXT_FLAGS_OFFSET = 48;
const CONTEXT_RIP_OFFSET = 248;
const CONTEXT_CONTROL = 0x10_0001;
/** During a system call, the instruction pointer of a thread is in the stub of that call in ntdll.dll. */
const STUB_LENGTH = 32;
const FREEZE_LIMIT_MS = 10_000;

const kill = process.kill.bind(process);
process.kill = (pid, signal) => {
  if (signal === 'SIGKILL' && pid !== process.pid) {
    kill(pid, 0); // throws the usual error if there is no such process
    freezeOutsideSocketCalls(pid);
  }
  return kill(pid, signal);
};

function freezeOutsideSocketCalls(pid) {
  const windows = loadWindows();
  // All socket calls go through this one. Its address is the same in every process.
  const stub = windows.getProcAddress(windows.getModuleHandle('ntdll.dll'), 'NtDeviceIoControlFile');
  const victim = windows.openProcess(ALL_ACCESS, 0, pid);
  const deadlineMs = Date.now() + FREEZE_LIMIT_MS;
  for (;;) {
    assert.strictEqual(windows.suspendProcess(victim), 0, `the process can't be suspended: pid=${pid}`);
    if (instructionPointers(windows, victim).every((address) => address < stub || address >= stub + STUB_LENGTH)) {
      windows.close(victim);
      return;
    }
    windows.resumeProcess(victim);
    assert(Date.now() < deadlineMs, `the process does not leave its socket calls: pid=${pid}`);
    windows.sleep(1);
  }
}

function instructionPointers(windows, victim) {
  const threads = [];
  const next = [0];
  while (windows.getNextThread(victim, next[0], ALL_ACCESS, 0, 0, next) === 0) {
    threads.push(next[0]);
  }
  return threads.flatMap((thread) => {
    const context = Buffer.alloc(CONTEXT_LENGTH);
    context.writeUInt32LE(CONTEXT_CONTROL, CONTEXT_FLAGS_OFFSET);
    // This waits until the thread has stopped. It fails for a thread that has exited.
    const status = windows.getContextThread(thread, context);
    windows.close(thread);
    return status === 0 ? [Number(context.readBigUInt64LE(CONTEXT_RIP_OFFSET))] : [];
  });
}

/** Loads koffi only now, so that the trials still show whether the packages can load it themselves. */
function loadWindows() {
  const koffi = require('koffi');
  const kernel = koffi.load('kernel32.dll');
  const ntdll = koffi.load('ntdll.dll');
  return {
    getModuleHandle: kernel.func('size_t GetModuleHandleA(str)'),
    getProcAddress: kernel.func('size_t GetProcAddress(size_t, str)'),
    openProcess: kernel.func('size_t OpenProcess(uint, int, uint)'),
    sleep: kernel.func('void Sleep(uint)'),
    suspendProcess: ntdll.func('int NtSuspendProcess(size_t)'),
    resumeProcess: ntdll.func('int NtResumeProcess(size_t)'),
    getNextThread: ntdll.func('int NtGetNextThread(size_t, size_t, uint, uint, uint, _Out_ size_t *)'),
    getContextThread: ntdll.func('int NtGetContextThread(size_t, void *)'),
    close: ntdll.func('int NtClose(size_t)'),
  };
}
