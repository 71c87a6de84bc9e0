// SPDX-License-Identifier: Apache-2.0
// Preloaded on Linux, this library makes the C library behave like that of macOS on Apple silicon, wherever this
// project can notice the difference. darwin.cjs does the same for JavaScript.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define PAGE_LENGTH 16384
#define LINUX_PAGE_LENGTH 4096
#define SYNC_US 20000
#define DEFAULT_SEND_BUFFER 9216
#define DEFAULT_RECEIVE_BUFFER 786896
#define MAX_SOCKET_BUFFER 8388608
#define MAX_DESCRIPTORS 65536
#define DARWIN_MAP_ANON 0x1000
#define DARWIN_MS_SYNC 0x10
#define DARWIN_SEEK_HOLE 3
#define DARWIN_SEEK_DATA 4

// Declares `real_NAME`, the function that this library hides.
#define REAL(name) \
  static __typeof__(name) *real_##name; \
  if (!real_##name) real_##name = dlsym(RTLD_NEXT, #name)
// Node itself was built for Linux. Only the calls that our code makes through an add-on use the constants of macOS.
#define CALLED_BY(library) is_in(__builtin_return_address(0), library)
#define CALLED_BY_ADDON (CALLED_BY("koffi") || CALLED_BY("mmap-io"))

static int is_in(void *address, const char *library) {
  Dl_info info;
  return dladdr(address, &info) && info.dli_fname && strstr(info.dli_fname, library);
}

static int fail(int code) {
  errno = code;
  return -1;
}

// Memory: pages are 16 KiB.

int getpagesize(void) { return CALLED_BY_ADDON ? PAGE_LENGTH : LINUX_PAGE_LENGTH; }

static void *map(int is_addon, void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  REAL(mmap64);
  if (!is_addon) return real_mmap64(address, length, protection, flags, fd, offset);
  if (flags & DARWIN_MAP_ANON) flags = (flags & ~DARWIN_MAP_ANON) | MAP_ANONYMOUS | MAP_NORESERVE;
  if (offset % PAGE_LENGTH || (flags & MAP_FIXED && (uintptr_t)address % PAGE_LENGTH)) {
    errno = EINVAL;
    return MAP_FAILED;
  }
  if (flags & MAP_FIXED || length == 0) return real_mmap64(address, length, protection, flags, fd, offset);
  // Reserve one page more, and keep the aligned part.
  size_t rounded = (length + LINUX_PAGE_LENGTH - 1) & -(size_t)LINUX_PAGE_LENGTH;
  char *room = real_mmap64(0, rounded + PAGE_LENGTH, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (room == MAP_FAILED) return room;
  char *start = (char *)(((uintptr_t)room + PAGE_LENGTH - 1) & -(uintptr_t)PAGE_LENGTH);
  if (start > room) munmap(room, start - room);
  munmap(start + rounded, room + PAGE_LENGTH - start);
  void *mapped = real_mmap64(start, length, protection, flags | MAP_FIXED, fd, offset);
  if (mapped == MAP_FAILED) {
    int code = errno;
    munmap(start, rounded);
    errno = code;
  }
  return mapped;
}

// The add-ons also allocate memory for themselves, with the constants of Linux.
#define IS_OURS ((fd >= 0 || flags & (DARWIN_MAP_ANON | MAP_FIXED) || protection == PROT_NONE) && CALLED_BY_ADDON)

void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  return map(IS_OURS, address, length, protection, flags, fd, offset);
}

void *mmap64(void *address, size_t length, int protection, int flags, int fd, off64_t offset) {
  return map(IS_OURS, address, length, protection, flags, fd, offset);
}

int madvise(void *address, size_t length, int advice) {
  REAL(madvise);
  return advice == MADV_REMOVE ? fail(EINVAL) : real_madvise(address, length, advice);
}

int msync(void *address, size_t length, int flags) {
  REAL(msync);
  if ((uintptr_t)address % PAGE_LENGTH && CALLED_BY_ADDON) return fail(EINVAL);
  return real_msync(address, length, flags == DARWIN_MS_SYNC ? MS_SYNC : flags);
}

// Files: syncs are slow, and space can't be reserved.

static int slow_sync(int fd) { return fcntl(fd, F_GETFD) < 0 ? -1 : (usleep(SYNC_US), 0); }
int fsync(int fd) { return slow_sync(fd); }
int fdatasync(int fd) { return slow_sync(fd); }
int posix_fallocate(int fd, off_t offset, off_t length) { return EOPNOTSUPP; }
int posix_fallocate64(int fd, off64_t offset, off64_t length) { return EOPNOTSUPP; }

off_t lseek(int fd, off_t offset, int whence) {
  REAL(lseek);
  if ((whence == DARWIN_SEEK_HOLE || whence == DARWIN_SEEK_DATA) && CALLED_BY("koffi")) {
    whence = whence == DARWIN_SEEK_HOLE ? SEEK_HOLE : SEEK_DATA;
  }
  return real_lseek(fd, offset, whence);
}

// If a rename is wrong in two ways, macOS reports a missing source first, and then a mismatch of file and directory.
int rename(const char *from, const char *to) {
  REAL(rename);
  struct stat source, target;
  if (lstat(from, &source) != 0) return -1;
  if (lstat(to, &target) == 0 && S_ISDIR(source.st_mode) != S_ISDIR(target.st_mode)) {
    return fail(S_ISDIR(source.st_mode) ? ENOTDIR : EISDIR);
  }
  return real_rename(from, to);
}

// UDP: buffer lengths are not doubled, and a datagram must fit into the send buffer.

static struct { int send, receive; } buffers[MAX_DESCRIPTORS];

static int is_udp(int fd) {
  REAL(getsockopt);
  int type = 0;
  socklen_t length = sizeof type;
  return fd >= 0 && fd < MAX_DESCRIPTORS && buffers[fd].send &&
         real_getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &length) == 0 && type == SOCK_DGRAM;
}

static int *buffer_of(int fd, int level, int option) {
  if (level != SOL_SOCKET || (option != SO_SNDBUF && option != SO_RCVBUF) || !is_udp(fd)) return NULL;
  return option == SO_SNDBUF ? &buffers[fd].send : &buffers[fd].receive;
}

int socket(int domain, int type, int protocol) {
  REAL(socket);
  REAL(setsockopt);
  int fd = real_socket(domain, type, protocol);
  if (fd >= 0 && fd < MAX_DESCRIPTORS) {
    int is_datagram = (domain == AF_INET || domain == AF_INET6) && (type & 15) == SOCK_DGRAM;
    buffers[fd].send = is_datagram ? DEFAULT_SEND_BUFFER : 0;
    buffers[fd].receive = DEFAULT_RECEIVE_BUFFER;
    if (is_datagram) real_setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &buffers[fd].receive, sizeof(int));
  }
  return fd;
}

// A length above the limit is lowered to the limit once, and rejected after that.
int setsockopt(int fd, int level, int option, const void *value, socklen_t length) {
  REAL(setsockopt);
  int *buffer = buffer_of(fd, level, option);
  if (!buffer) return real_setsockopt(fd, level, option, value, length);
  int wanted = *(const int *)value;
  if (wanted < 1) return fail(EINVAL);
  if (wanted > MAX_SOCKET_BUFFER && *buffer == MAX_SOCKET_BUFFER) return fail(ENOBUFS);
  *buffer = wanted > MAX_SOCKET_BUFFER ? MAX_SOCKET_BUFFER : wanted;
  return option == SO_RCVBUF ? real_setsockopt(fd, level, option, buffer, sizeof(int)) : 0;
}

int getsockopt(int fd, int level, int option, void *value, socklen_t *length) {
  REAL(getsockopt);
  int *buffer = buffer_of(fd, level, option);
  if (!buffer) return real_getsockopt(fd, level, option, value, length);
  *(int *)value = *buffer;
  return 0;
}

static int is_too_long(int fd, const struct msghdr *message) {
  size_t length = 0;
  for (size_t i = 0; i < message->msg_iovlen; i++) length += message->msg_iov[i].iov_len;
  return fd >= 0 && fd < MAX_DESCRIPTORS && length > (size_t)buffers[fd].send && is_udp(fd);
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
  REAL(sendmsg);
  return is_too_long(fd, message) ? fail(EMSGSIZE) : real_sendmsg(fd, message, flags);
}

int sendmmsg(int fd, struct mmsghdr *messages, unsigned count, int flags) {
  REAL(sendmmsg);
  unsigned fitting = 0;
  while (fitting < count && !is_too_long(fd, &messages[fitting].msg_hdr)) fitting++;
  return count && !fitting ? fail(EMSGSIZE) : real_sendmmsg(fd, messages, fitting, flags);
}

// The machine.

// Names in `.local`, such as the machine's own, go to multicast DNS, which gives up after 5 s.
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  REAL(getaddrinfo);
  const char *suffix = name ? strrchr(name, '.') : NULL;
  if (suffix && strcmp(suffix, ".local") == 0) return sleep(5), EAI_NONAME;
  return real_getaddrinfo(name, service, hints, found);
}

// The clock ticks at 24 MHz.
int clock_gettime(clockid_t clock, struct timespec *time) {
  REAL(clock_gettime);
  int status = real_clock_gettime(clock, time);
  if (status == 0 && clock == CLOCK_MONOTONIC) time->tv_nsec = time->tv_nsec * 3 / 125 * 125 / 3;
  return status;
}

int sysctlbyname(const char *name, void *value, size_t *length, void *new_value, size_t new_length) {
  const size_t uuid_length = 36;
  if (strcmp(name, "kern.bootsessionuuid") != 0) return fail(ENOENT);
  if (*length <= uuid_length) return fail(ENOMEM);
  FILE *file = fopen("/proc/sys/kernel/random/boot_id", "r");
  if (!file) return -1;
  fgets(value, uuid_length + 1, file);
  *length = uuid_length + 1;
  return fclose(file);
}
