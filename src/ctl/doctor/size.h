/* SPDX-License-Identifier: MIT */
/* Checks whether shared_buffers and max_wal_size are large enough for the inbox. */
#ifndef INBOXD_CTL_DOCTOR_SIZE_H
#define INBOXD_CTL_DOCTOR_SIZE_H

#include "check/findings.h"
#include "db/db.h"

struct size_facts {
	uint64_t index_bytes; /* Estimates the bytes that random keys take in inbox_pkey. */
	uint64_t keys_per_hour;
	/* The three members hold shared_buffers, max_wal_size and checkpoint_timeout. */
	uint64_t buffer_bytes, wal_bytes, checkpoint_s;
};

/* Holds new values for shared_buffers and max_wal_size.  A value is 0 if no change is needed. */
struct size_advice {
	uint64_t buffers_mb, wal_mb;
};

struct size_advice size_advise(const struct size_facts *facts);

void doctor_check_size(struct findings *f, struct db_conn *db);

#endif
