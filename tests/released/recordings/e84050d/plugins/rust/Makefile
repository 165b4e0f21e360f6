orders.so: Cargo.toml $(wildcard src/*.rs)
	cargo build --release --target-dir target
	cp target/release/libplugin.so $@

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
