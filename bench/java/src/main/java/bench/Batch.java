// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** The ways to send a message that are measured. */
interface Batch
{
    /** Tries to send so many messages, and stops early at the first that it can't. @return how many it could. */
    int send(int attempts);

    static Publication addPublication(final Aeron aeron, final Arguments arguments, final String channel)
    {
        final int streamId = arguments.integer("stream");
        return arguments.text("kind").startsWith("exclusive") ?
            aeron.addExclusivePublication(channel, streamId) : aeron.addPublication(channel, streamId);
    }

    static Batch of(final Publication publication, final Arguments arguments)
    {
        final int length = arguments.integer("length");
        return switch (arguments.text("kind"))
        {
            case "offer" -> offers(publication, length);
            case "exclusive" -> exclusiveOffers((ExclusivePublication)publication, length);
            default -> throw new IllegalArgumentException(arguments.text("kind"));
        };
    }

    static UnsafeBuffer message(final int length)
    {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, 64));
    }

    private static Batch offers(final Publication publication, final int length)
    {
        final UnsafeBuffer message = message(length);
        return (attempts) ->
        {
            int sent = 0;
            while (sent < attempts && publication.offer(message, 0, length) > 0)
            {
                sent++;
            }
            return sent;
        };
    }

    private static Batch exclusiveOffers(final ExclusivePublication publication, final int length)
    {
        final UnsafeBuffer message = message(length);
        return (attempts) ->
        {
            int sent = 0;
            while (sent < attempts && publication.offer(message, 0, length) > 0)
            {
                sent++;
            }
            return sent;
        };
    }
}
