// SPDX-License-Identifier: Apache-2.0

// Records messages with aeron-go's archive client, replays them, and prints them.
// Arguments: the directory of the media driver, the control channel of the archive, and the messages.
package main

import (
	"fmt"
	"os"
	"time"

	"github.com/lirm/aeron-go/aeron"
	"github.com/lirm/aeron-go/aeron/atomic"
	"github.com/lirm/aeron-go/aeron/logbuffer"
	"github.com/lirm/aeron-go/archive"
)

const (
	channel        = "aeron:ipc?term-length=64k"
	streamID       = 1001
	replayStreamID = 1002
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// The test ends this program if it waits too long.
func until(isDone func() bool) {
	for !isDone() {
		time.Sleep(time.Millisecond)
	}
}

func main() {
	options := archive.DefaultOptions()
	options.RequestChannel = os.Args[2]
	options.Timeout = 30 * time.Second
	client := must(archive.NewArchive(options, aeron.NewContext().AeronDir(os.Args[1])))
	defer client.Close()

	messages := os.Args[3:]
	publication := must(client.AddRecordedPublication(channel, streamID))
	for _, message := range messages {
		buffer := atomic.MakeBuffer([]byte(message))
		until(func() bool { return publication.Offer(buffer, 0, buffer.Capacity(), nil) > 0 })
	}
	recordingID := int64(-1)
	until(func() bool {
		for _, recording := range must(client.ListRecordingsForUri(0, 10, "aeron:ipc", streamID)) {
			recordingID = recording.RecordingId
		}
		return recordingID >= 0 && must(client.GetRecordingPosition(recordingID)) == publication.Position()
	})

	subscription := must(client.AddSubscription(channel, replayStreamID))
	must(client.StartReplay(recordingID, 0, archive.RecordingLengthMax, channel, replayStreamID))
	count := 0
	until(func() bool {
		count += subscription.Poll(func(buffer *atomic.Buffer, offset, length int32, _ *logbuffer.Header) {
			fmt.Printf("replayed %s\n", buffer.GetBytesArray(offset, length))
		}, len(messages))
		return count == len(messages)
	})
}
