orders.so: go.mod $(wildcard *.go */*.go)
	go build -buildvcs=false -buildmode=c-shared -o $@ .
	rm -f orders.h

test: unit
unit:
	go test -buildvcs=false .
.PHONY: unit
