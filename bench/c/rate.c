// SPDX-License-Identifier: Apache-2.0
// The programs "publisher" and "subscriber" on Aeron's C client, for unfragmented messages. See bench/src/calls.ts.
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

// What the machine allows for batches: 64 prepared frames at a time, with one memcpy. The frame length must be a power of two.
static void publish_blocks(aeron_t *aeron)
{
    aeron_async_add_exclusive_publication_t *adding;
    aeron_exclusive_publication_t *publication = NULL;
    aeron_publication_constants_t stream;
    const int frame_length = 32 + atoi(text("length="));
    uint8_t *block = calloc(64, frame_length);
    CHECK(aeron_async_add_exclusive_publication(&adding, aeron, text("channel="), atoi(text("stream="))));
    while (!publication) CHECK(aeron_async_add_exclusive_publication_poll(&publication, adding));
    CHECK(aeron_exclusive_publication_constants(publication, &stream));
    while (!aeron_exclusive_publication_is_connected(publication)) {}
    for (int64_t position = 0; aeron_exclusive_publication_is_connected(publication);)
    {
        const int32_t offset = position % stream.term_buffer_length, term_id = stream.initial_term_id + position / stream.term_buffer_length;
        for (int i = 0; i < 64; i++)
            *(aeron_header_values_frame_t *)(block + i * frame_length) = (aeron_header_values_frame_t){
                frame_length, 0, 0xc0, 1, offset + i * frame_length, stream.session_id, stream.stream_id, term_id, 0};
        if (aeron_exclusive_publication_offer_block(publication, block, 64 * frame_length) > 0) position += 64 * frame_length;
    }
}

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
    else if (!strcmp(text("kind="), "packed")) publish_blocks(aeron);
    else PUBLISH(publication)
    aeron_close(aeron);
}
