orders.so:
	go build -buildvcs=false -buildmode=c-shared -o $@ .
	rm -f orders.h

test: unit
unit:
	go test -buildvcs=false ./...
.PHONY: unit
