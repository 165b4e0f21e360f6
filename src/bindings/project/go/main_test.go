package main

import (
	"errors"
	"math"
	"testing"

	"example.invalid/plugin/inboxd"
)

func TestTotal(t *testing.T) {
	if sum, err := total([]Line{{"pen", 120}, {"ink", 400}}, 1000); sum != 520 || err != nil {
		t.Errorf("got %d, %v", sum, err)
	}
	if _, err := total([]Line{{"pen", 1}, {"car", math.MaxInt64}}, 1000); !errors.Is(err, inboxd.ErrReject) {
		t.Errorf("an overflow gives %v", err)
	}
}
