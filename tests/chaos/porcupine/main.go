// SPDX-License-Identifier: Apache-2.0

// Checks with Porcupine that a history of appends and reads is linearizable.
// Usage: porcupine HISTORY.json. For a wrong history, it writes a picture to HISTORY.json.html and ends with status 1.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// A call appends Value to the list Key, and its response is the whole list. A read appends nothing.
type call struct {
	ClientId   int
	Key, Value string
	StartUs    int64
	EndUs      int64
	Response   *string
}

var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(call)
		next := state.(string) + c.Value
		return c.Response == nil || *c.Response == next, next
	},
}

func main() {
	file, err := os.Open(os.Args[1])
	var calls []call
	if err == nil {
		decoder := json.NewDecoder(file)
		decoder.DisallowUnknownFields() // otherwise a renamed field would silently go unchecked
		err = decoder.Decode(&calls)
	}
	if err != nil {
		log.Fatal(err)
	}
	byKey := map[string][]porcupine.Operation{}
	for _, c := range calls {
		if c.Response == nil {
			c.EndUs = math.MaxInt64 // it may take effect at any later time
		}
		byKey[c.Key] = append(byKey[c.Key], porcupine.Operation{ClientId: c.ClientId, Input: c, Call: c.StartUs, Return: c.EndUs})
	}
	for key, operations := range byKey {
		if result, info := porcupine.CheckOperationsVerbose(model, operations, time.Minute); result != porcupine.Ok {
			err := porcupine.VisualizePath(model, info, os.Args[1]+".html")
			log.Fatalf("not linearizable: key=%s result=%s pictureError=%v", key, result, err)
		}
	}
	fmt.Printf("linearizable: calls=%d keys=%d\n", len(calls), len(byKey))
}
