orders.so: Cargo.toml $(wildcard src/*.rs)
	cargo build --release --target-dir target
	cp target/release/libplugin.so $@

test: unit
unit:
	cargo test --release --target-dir target
.PHONY: unit
