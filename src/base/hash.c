/* SPDX-License-Identifier: MIT */
/* OpenSSL needs longer to find an algorithm than to hash a short text, so the context is kept. */
#include "base/hash.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>

void hash_sha256_parts(const struct bytes *parts, size_t n, uint8_t ret[HASH_SIZE])
{
	static EVP_MD_CTX *context;
	EVP_MD *md = NULL; /* of the first call */
	if (context == NULL) {
		context = EVP_MD_CTX_new();
		md = EVP_MD_fetch(NULL, "SHA256", NULL);
	}
	bool is_good = context != NULL && EVP_DigestInit_ex2(context, md, NULL) == 1;
	for (size_t i = 0; i < n && is_good; i++)
		is_good = EVP_DigestUpdate(context, parts[i].data, parts[i].size) == 1;
	if (!is_good || EVP_DigestFinal_ex(context, ret, NULL) != 1) {
		(void)fprintf(stderr, "level=error event=hash_failed algorithm=SHA256\n");
		abort();
	}
}

void hash_sha256(struct bytes data, uint8_t ret[HASH_SIZE])
{
	hash_sha256_parts(&data, 1, ret);
}

uint64_t hash_quick(uint64_t hash, struct bytes data)
{
	for (size_t i = 0; i < data.size; i++)
		hash = (hash ^ data.data[i]) * UINT64_C(0x100000001b3);
	return hash;
}

uint32_t hash_short(struct bytes b)
{
	uint32_t hash = UINT32_C(2166136261);
	for (size_t i = 0; i < b.size; i++)
		hash = (hash ^ b.data[i]) * UINT32_C(16777619);
	return (hash >> 24 ^ hash) & 0xffffff;
}
