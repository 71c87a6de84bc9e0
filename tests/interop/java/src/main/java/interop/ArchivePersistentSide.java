// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.PersistentSubscription;
import io.aeron.archive.client.PersistentSubscriptionListener;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import static interop.ArchiveMergeSide.FRAGMENT_LIMIT;
import static interop.ArchiveMergeSide.consume;

/** Java Aeron's PersistentSubscription. This file is not compiled for versions that lack it. */
final class ArchivePersistentSide implements ArchiveMergeSide.Extension
{
    private final Map<String, PersistentSubscription> persistents = new HashMap<>();
    private final List<String> events = new CopyOnWriteArrayList<>();

    public void register(final Map<String, Peer.Command> commands)
    {
        commands.put("persistent-open", this::openPersistent);
        commands.put("persistent-consume", (a) ->
        {
            final PersistentSubscription subscription = persistents.get(a[0]);
            return consume(a, (handler) -> subscription.poll(handler, FRAGMENT_LIMIT), () ->
            {
                if (subscription.hasFailed())
                {
                    throw new IllegalStateException(subscription.failureReason());
                }
                return subscription.isLive();
            });
        });
        commands.put("persistent-events", (a) -> String.join("\t", events));
        commands.put("persistent-close", (a) ->
        {
            persistents.remove(a[0]).close();
            return "";
        });
    }

    /**
     * name, driver directory, request channel, response channel, recording id, start position, live channel, live stream id,
     * replay channel, replay stream id.
     */
    private String openPersistent(final String[] a)
    {
        events.clear();
        persistents.put(a[0], PersistentSubscription.create(new PersistentSubscription.Context()
            .aeronDirectoryName(a[1])
            .aeronArchiveContext(new AeronArchive.Context()
                .controlRequestChannel(a[2])
                .controlResponseChannel(a[3]))
            .recordingId(Long.parseLong(a[4]))
            .startPosition(Long.parseLong(a[5]))
            .liveChannel(a[6])
            .liveStreamId(Integer.parseInt(a[7]))
            .replayChannel(a[8])
            .replayStreamId(Integer.parseInt(a[9]))
            .listener(new Listener())));
        return "";
    }

    private final class Listener implements PersistentSubscriptionListener
    {
        public void onLiveJoined()
        {
            events.add("joined");
        }

        public void onLiveLeft()
        {
            events.add("left");
        }

        public void onError(final Exception ex)
        {
            events.add("error " + ex.getMessage());
        }
    }

    public void close()
    {
        persistents.values().forEach(PersistentSubscription::close);
    }
}
