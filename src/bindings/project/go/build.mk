orders.so: go.mod $(wildcard *.go */*.go)
	go build -buildvcs=false -buildmode=c-shared -o $@ .
	rm -f orders.h
