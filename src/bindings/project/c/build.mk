# For sanitizers: make test CFLAGS='-g -fsanitize=address,undefined'
CFLAGS = -O2 -g -Wall -Wextra

orders.so: orders.c
	$(CC) $(CFLAGS) $$(pkg-config --cflags inboxd) -shared -fPIC -Wl,-z,defs -o $@ $^ $(LDFLAGS) $(LDLIBS)
