/* SPDX-License-Identifier: MIT */
/* SHA-256, and a quick hash.  They cannot fail: a process whose library has no SHA-256 ends. */
#ifndef INBOXD_BASE_HASH_H
#define INBOXD_BASE_HASH_H

#include "base/bytes.h"

#define HASH_SIZE 32

/* Allocates nothing after the first call.  Only for one thread. */
void hash_sha256(struct bytes data, uint8_t ret[HASH_SIZE]);

/* The hash of several runs of bytes joined together. */
void hash_sha256_parts(const struct bytes *parts, size_t n, uint8_t ret[HASH_SIZE]);

/* Continues an FNV-1a hash, which begins with HASH_QUICK_START.  Anybody can make it collide. */
#define HASH_QUICK_START UINT64_C(0xcbf29ce484222325)
uint64_t hash_quick(uint64_t hash, struct bytes data);

/* Returns FNV-1a, folded to 24 bits, which is enough to tell a few kinds of messages apart. */
uint32_t hash_short(struct bytes b);

#endif
