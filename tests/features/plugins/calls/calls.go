// SPDX-License-Identifier: MIT

// Does what calls.c does.
package main

import (
	"fmt"
	"os"
	"time"

	"example.invalid/plugin/inboxd"
)

func perform(in *inboxd.Context) error {
	body := in.Body()
	gate, end, n := body.Member("gate").Text(), body.Member("end").Text(), body.Member("n").Int()
	return in.Background(func() (any, error) {
		if err := os.WriteFile(fmt.Sprint(gate, ".", n), nil, 0o600); err != nil {
			return nil, err
		}
		for _, err := os.Stat(gate); err != nil; _, err = os.Stat(gate) {
			time.Sleep(10 * time.Millisecond)
		}
		switch end {
		case "reject":
			return nil, inboxd.Reject("refused")
		case "unknown":
			return nil, inboxd.Unknown("no answer")
		}
		return n, nil
	})
}

func handle(in *inboxd.Context) error {
	return in.Queue("INSERT INTO booked VALUES ($1, $2)", in.Key(), in.Result())
}

func init() {
	inboxd.Register(inboxd.Plugin{Handle: handle, Perform: perform, Concurrent: true})
}

func main() {}
