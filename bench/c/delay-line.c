// SPDX-License-Identifier: Apache-2.0
// A network device that gives each packet back after a delay, for kernels without netem. Joined datagrams stay joined,
// so it takes little processor time. See bench/src/phases.ts.
//
//     delay-line DEVICE MICROSECONDS
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { SLOT_COUNT = 8192, MAX_LENGTH = 65536 + 64, CHECKSUMS_AND_UDP_SEGMENTS = 0x01 | 0x20 | 0x40 };

static struct { long due_ns; int length; char *bytes; } slots[SLOT_COUNT];
static char packet[MAX_LENGTH];

static long now_ns(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000L + time.tv_nsec;
}

int main(int count, char **arguments) {
  if (count != 3) {
    fprintf(stderr, "usage: delay-line DEVICE MICROSECONDS\n");
    return 2;
  }
  struct ifreq request = { .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR };
  strncpy(request.ifr_name, arguments[1], IFNAMSIZ - 1);
  struct pollfd device = { open("/dev/net/tun", O_RDWR | O_NONBLOCK), POLLIN, 0 };
  if (ioctl(device.fd, TUNSETIFF, &request) < 0 || ioctl(device.fd, TUNSETOFFLOAD, CHECKSUMS_AND_UDP_SEGMENTS) < 0) {
    perror("the device can't be opened");
    return 1;
  }
  long delay_ns = atol(arguments[2]) * 1000;
  for (unsigned first = 0, end = 0;;) {
    for (int length; end - first < SLOT_COUNT && (length = read(device.fd, packet, MAX_LENGTH)) > 0; end++) {
      slots[end % SLOT_COUNT].due_ns = now_ns() + delay_ns;
      slots[end % SLOT_COUNT].length = length;
      slots[end % SLOT_COUNT].bytes = memcpy(malloc(length), packet, length);
    }
    for (; first != end && slots[first % SLOT_COUNT].due_ns <= now_ns(); first++) {
      if (write(device.fd, slots[first % SLOT_COUNT].bytes, slots[first % SLOT_COUNT].length) < 0) {
        perror("a packet is lost");
      }
      free(slots[first % SLOT_COUNT].bytes);
    }
    long wait_ns = first == end ? 999999999 : slots[first % SLOT_COUNT].due_ns - now_ns();
    struct timespec wait = { 0, wait_ns < 0 ? 0 : wait_ns };
    ppoll(&device, 1, &wait, NULL);
  }
}
