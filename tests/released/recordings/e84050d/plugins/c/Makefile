# For sanitizers: make -B test CFLAGS='-g -fsanitize=address,undefined'
CFLAGS = -O2 -g -Wall -Wextra

orders.so: orders.c
	$(CC) $(CFLAGS) $$(pkg-config --cflags inboxd) -shared -fPIC -Wl,-z,defs -o $@ $^ $(LDFLAGS) $(LDLIBS)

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
