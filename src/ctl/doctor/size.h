/* SPDX-License-Identifier: MIT */
/* Whether the server is large enough for the inbox. */
#ifndef INBOXD_CTL_DOCTOR_SIZE_H
#define INBOXD_CTL_DOCTOR_SIZE_H

#include "check/findings.h"
#include "db/db.h"

struct size_facts {
	uint64_t index_bytes; /* the part of inbox_pkey that has random keys */
	uint64_t keys_per_hour;
	uint64_t buffer_bytes, wal_bytes, checkpoint_s; /* the server's settings */
};

/* New values of shared_buffers and max_wal_size, in MB.  0: the present one is enough. */
struct size_advice {
	uint64_t buffers_mb, wal_mb;
};

struct size_advice size_advise(const struct size_facts *facts);

void doctor_check_size(struct findings *f, struct db_conn *db);

#endif
