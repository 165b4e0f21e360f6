/* SPDX-License-Identifier: MIT */
/* An operator discards a parked message whose call has no transaction: sql/functions/commands/states.sql and
 * src/worker/runners/concurrency.c.  No effect may follow a discard that has reported success.
 *
 * A request is in flight until the other side does or drops it; it does so before the lease is over.
 *
 * Switches (-D):
 *   BATCH         the message is taken in a batch, which leaves its token unchanged
 *   BUG_*         a mistake that must be found
 */
byte token = 1; bit locked, discarded, done;        /* the row of parked */
bit lease, flying;

active proctype Worker() {
	byte taken;
end:	do
#ifdef BATCH
	:: atomic { !locked && !discarded && !done -> taken = token };      /* take_together */
#else
	:: atomic { token < 4 && !locked && !discarded && !done -> token++; taken = token };   /* take_row */
#endif
	   atomic { !lease -> lease = 1 };
#ifndef BUG_NOLOOK
	   atomic { !locked -> taken = (taken == token -> taken : 0) };     /* the claim that is rolled back */
#endif
	   atomic { flying = taken != 0 && lease };                         /* no call begins after its lease */
	   if
	   :: atomic { !locked && !flying && taken == token -> done = 1; lease = 0 }
	   :: skip                                                          /* no answer, or the worker is killed */
	   fi
	od
}

active proctype Operator() {
	bit is_calling;
end:	do
	:: atomic { !done && !discarded -> locked = 1 };                    /* lock_for */
#ifndef BUG_NOPHASE
	   is_calling = lease;
#endif
	   atomic { if :: !is_calling -> discarded = 1; token++ :: else fi; locked = 0 }
	od
}

active proctype World() {
end:	do
	:: atomic { flying -> flying = 0; assert(!discarded) }
	:: atomic { lease && !flying -> lease = 0 }
	od
}
