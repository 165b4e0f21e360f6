orders.so: go.mod $(wildcard *.go */*.go)
	go build -buildvcs=false -buildmode=c-shared -o $@ .
	rm -f orders.h

# Starts a private PostgreSQL, and needs neither a broker nor root.
TRY = inboxctl -c inboxd.yaml try --handler orders.so --setup schema.sql orders test.json
test: orders.so
	$(TRY)

debug: orders.so
	$(TRY) --gdb

# Reload the service afterwards.
install: orders.so
	install -m 644 orders.so $(DESTDIR)$$(pkg-config --variable=handlerdir inboxd)/

.PHONY: test debug install
