// SPDX-License-Identifier: MIT

// Writes times and durations as Go does.  test_times.py describes input and output.
package main

import (
	"encoding/json"
	"fmt"
	"time"
)

func main() {
	for n := 0; ; n++ {
		var seconds, nanos int64
		var name string
		var d time.Duration
		if _, err := fmt.Scan(&seconds, &nanos, &name, &d); err != nil {
			return
		}
		zone, _ := time.LoadLocation(name)
		t := time.Unix(seconds, nanos).In(zone)
		for _, form := range [][4]any{
			{"instant", "us", "!Marshal", t},
			{"instant", "us", "!String", t.String()},
			{"instant", "us", "!monotonic", t.String() + " m=+0.000012345"},
			{"instant", "s", "RFC1123", t.Format(time.RFC1123)},
			{"instant", "s", "!RFC1123Z", t.Format(time.RFC1123Z)},
			{"instant", "m", "RFC822Z", t.Format(time.RFC822Z)},
			{"instant", "s", "UnixDate", t.Format(time.UnixDate)},
			{"instant", "s", "!RubyDate", t.Format(time.RubyDate)},
			{"local", "s", "Stamp", t.Format(time.Stamp)},
			{"clock", "m", "!Kitchen", t.Format(time.Kitchen)},
			{"epoch", "us", "UnixMicro", t.UnixMicro()},
			{"epoch", "us", "UnixNano", t.UnixNano()},
			{"duration", "us", "!Duration.String", d.String()},
			{"duration", "us", "Duration", d},
		} {
			text, _ := json.Marshal(form[3])
			fmt.Printf("%d\t%s\t%s\t%s\t%s\n", n, form[0], form[1], form[2], text)
		}
	}
}
