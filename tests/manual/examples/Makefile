# SPDX-License-Identifier: MIT
# A project of handlers outside inboxd's tree: all it knows of inboxd is `pkg-config inboxd`.
#
#   make            every NAME.c here becomes NAME.so, to be copied into `pkg-config --variable=handlerdir inboxd`
CC ?= cc
CFLAGS ?= -O2 -g
WARNINGS := -std=gnu23 -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror
INBOXD := $(shell pkg-config --cflags inboxd)

HANDLERS := $(patsubst %.c,%.so,$(wildcard *.c))

all: $(HANDLERS)

# -z defs: what no library has is an error now, not when inboxd loads the handler.
%.so: %.c
	$(CC) $(WARNINGS) $(INBOXD) $(CFLAGS) -fPIC -fvisibility=hidden -shared -Wl,-z,defs -o $@ $<

.PHONY: all
