orders.so:
	cargo build --release --target-dir target
	cp target/release/libplugin.so $@

test: unit
unit:
	cargo test --workspace --release --target-dir target
.PHONY: unit
