/* SPDX-License-Identifier: MIT */
/* The order of calls that hold no transaction: open_leases in sql/functions/records/leases.sql, and src/worker/runners/concurrency.c.
 *
 * One entity; each worker has one version of it.  A worker with `concurrency` leases the entity, looks at it under
 * its lock, and calls without that lock.  Any other worker holds the lock during its call, and looks at the lease.
 * The other side must never see two calls at once, nor an older version after a newer one.
 *
 * Switches (-D):
 *   CALLS=n       so many of the three workers have `concurrency`
 *   BUG_*         a mistake that must be found
 */
#ifndef CALLS
#define CALLS 2
#endif

byte lock; byte lease; byte committed;  /* of the entity; the first two have a worker's number */
byte calling; byte seen;                /* by the other side */

inline call() {
	atomic { assert(calling == 0 && seen < w); calling = w; seen = w }
	calling = 0
}

proctype Concurrent(byte w) {
AGAIN:
#ifndef BUG_NOLEASE
	atomic { lease == 0 -> lease = w }
#endif
	if                                      /* the look: a claim that is rolled back */
#ifdef BUG_NOLOOK
	:: skip
#endif
	:: atomic { lock != 0 -> lease = 0; goto AGAIN }
	:: atomic { lock == 0 && committed > w -> lease = 0; goto STALE }
	:: lock == 0 && committed < w
	fi;
	call();
	atomic { lock == 0 -> assert(committed < w); committed = w; lease = 0 }
STALE:	skip
}

proctype Plain(byte w) {
AGAIN:	atomic { lock == 0 -> lock = w }
	if
	:: atomic { committed > w -> lock = 0; goto STALE }
#ifdef BUG_IGNORESLEASE
	:: committed < w
#else
	:: atomic { committed < w && lease != 0 -> lock = 0; goto AGAIN }
	:: committed < w && lease == 0
#endif
	fi;
	call();
	atomic { committed = w; lock = 0 }
STALE:	skip
}

init {
	byte w;
	atomic {
		for (w : 1 .. 3) {
			if :: w <= CALLS -> run Concurrent(w) :: else -> run Plain(w) fi
		}
	}
}
