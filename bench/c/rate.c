// SPDX-License-Identifier: Apache-2.0
// The programs "publisher" and "subscriber" on the reference's C client, for unfragmented messages. See bench/src/calls.ts.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "aeronc.h"

#define CHECK(call) if ((call) < 0) { fprintf(stderr, "%s\n", aeron_errmsg()); exit(1); }

static char **arguments;
static long received;

static const char *text(const char *prefix)
{
    for (char **each = arguments; *each; each++)
        if (!strncmp(*each, prefix, strlen(prefix))) return *each + strlen(prefix);
    fprintf(stderr, "missing argument: %s\n", prefix);
    exit(2);
}

#define PUBLISH(kind) { \
    aeron_async_add_##kind##_t *adding; \
    aeron_##kind##_t *publication = NULL; \
    const size_t length = atoi(text("length=")); \
    const uint8_t *message = calloc(length, 1); \
    CHECK(aeron_async_add_##kind(&adding, aeron, text("channel="), atoi(text("stream=")))); \
    while (!publication) CHECK(aeron_async_add_##kind##_poll(&publication, adding)); \
    while (!aeron_##kind##_is_connected(publication)) {} \
    while (aeron_##kind##_is_connected(publication)) \
        for (int i = 0; i < 10000 && aeron_##kind##_offer(publication, message, length, NULL, NULL) > 0; i++) {} }

static void count(void *state, const uint8_t *buffer, size_t length, aeron_header_t *header) { received++; }

static long poll_for(aeron_subscription_t *subscription, const char *duration_ms)
{
    const long start_ns = aeron_nano_clock(), end_ns = start_ns + atol(duration_ms) * 1000000;
    received = 0;
    while (aeron_nano_clock() < end_ns)
        for (int i = 0; i < 1000; i++) aeron_subscription_poll(subscription, count, NULL, 10);
    return aeron_nano_clock() - start_ns;
}

static void subscribe(aeron_t *aeron)
{
    aeron_async_add_subscription_t *adding;
    aeron_subscription_t *subscription = NULL;
    CHECK(aeron_async_add_subscription(&adding, aeron, text("channel="), atoi(text("stream=")), NULL, NULL, NULL, NULL));
    while (!subscription) CHECK(aeron_async_add_subscription_poll(&subscription, adding));
    while (!received) aeron_subscription_poll(subscription, count, NULL, 10);
    poll_for(subscription, text("warmUpMs="));
    const long elapsed_ns = poll_for(subscription, text("windowMs="));
    printf("{\"count\":%ld,\"elapsedNs\":%ld}\n", received, elapsed_ns);
}

int main(int argc, char **argv)
{
    aeron_context_t *context;
    aeron_t *aeron;
    arguments = argv;
    CHECK(aeron_context_init(&context));
    CHECK(aeron_context_set_dir(context, text("directory=")));
    CHECK(aeron_init(&aeron, context));
    CHECK(aeron_start(aeron));
    if (!strcmp(argv[1], "subscriber")) subscribe(aeron);
    else if (!strcmp(text("kind="), "exclusive")) PUBLISH(exclusive_publication)
    else PUBLISH(publication)
    aeron_close(aeron);
}
