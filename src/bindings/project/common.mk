
# Only the compiler knows all sources, so each make calls it.
.PHONY: orders.so

# inboxd may be installed under any prefix.
PREFIX := $(dir $(shell command -v inboxctl))..
export PKG_CONFIG_PATH := $(PKG_CONFIG_PATH):$(PREFIX)/lib/pkgconfig
export PATH := $(PATH):$(PREFIX)/sbin

# Starts a private PostgreSQL, and needs neither a broker nor root.
TRY = inboxctl -c inboxd.yaml try --handler orders.so --setup schema.sql
test: orders.so
	$(TRY) orders test.json
	$(TRY) --process process.json

debug: orders.so
	$(TRY) orders test.json --gdb

# Runs the service with private servers, until Ctrl-C.  It loads each new build.
run: orders.so
	bash run.sh

# Reload the service afterwards.  `make install SUDO=sudo` compiles as you, and installs as root.
# All daemons of a host share that directory, so give a build for staging another HANDLER.
HANDLER = orders
install: orders.so
	$(SUDO) install -m 644 orders.so $(DESTDIR)$$(pkg-config --variable=handlerdir inboxd)/$(HANDLER).so

.PHONY: test debug run install
