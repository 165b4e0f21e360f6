/* SPDX-License-Identifier: MIT */
/* Effects outside the transaction: src/worker/runners/perform.c and sql/functions/records/leases.sql.
 *
 * One key; two workers, each with a copy of the message.  A retry is the same loop again.  A request is in flight
 * until the other side does or drops it; it does so before the lease is over, unless SLOW_REMOTE.  A gateway may answer
 * with a 5xx while the request is in flight.  A busy other side costs no attempt, and counts as a fault here.
 *
 * Switches (-D):
 *   MAXF=n        so many faults
 *   CALLS         `concurrency` (src/worker/runners/concurrency.c): only the lease guards the call.  The claim follows it, and
 *                 does not look at the token.  With CALLS=1 only worker 1 is like that, with CALLS=2 both are
 *   SLOW_REMOTE   a documented limit, which must be found: a request takes effect after the lease
 *   BUG_*         a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#ifndef CALLS
#define CALLS 0
#endif
#define LIMIT 3
#define FAULT (faults < MAXF)
mtype = { ABSENT, NONE, UNKNOWN, DONE, DENIED, FAILED, UNRESOLVED };

mtype effect = ABSENT; byte token; bit lease;   /* the row of in_progress; a token is a worker's number */
mtype parked = ABSENT;
bit was_unknown;                                /* of the same row */
bit inbox; byte lock; byte faults; byte flying; byte happened;
bit expired[3];                                 /* the worker's own deadline has passed */

inline unlock() { if :: lock == w -> lock = 0 :: else fi }

proctype Worker(byte w) {
	mtype known; byte attempts;
NEXT:	atomic {                                /* lease_key */
		lock == 0 && (inbox || parked != ABSENT || !lease || attempts == LIMIT
#ifdef BUG_NOWAIT
			|| true
#endif
		) ->
		if
		:: inbox || parked != ABSENT -> goto ACK
		:: !inbox && parked == ABSENT && attempts == LIMIT ->
#ifdef BUG_FAILED
			parked = FAILED;
#else
			parked = (effect == ABSENT || effect == DENIED || effect == DONE -> FAILED : UNRESOLVED);
#endif
			assert(parked == UNRESOLVED || effect == DONE || happened + flying == 0);
			goto ACK
		:: else
		fi;
#ifdef BUG_TAKEOVER
		effect = (effect == ABSENT || effect == DENIED -> NONE : effect);
#else
		effect = (effect == ABSENT || effect == DENIED -> NONE : (effect == DONE -> DONE : UNKNOWN));
#endif
		attempts++; token = w; lease = 1; expired[w] = 0; known = effect }
	if                                      /* the claim */
	:: w <= CALLS
	:: atomic { w > CALLS && lock == 0 && !inbox && parked == ABSENT && token == w -> lock = w }
	:: atomic { lock != 0 || inbox || parked != ABSENT || token != w -> goto REPORT }
	:: atomic { FAULT -> faults++; known = UNKNOWN; goto REPORT }      /* the answer of lease_key is lost */
	:: atomic { FAULT -> faults++; goto DIE }
	fi;
	if
	:: atomic { known == NONE ->            /* perform */
#ifndef BUG_NODEADLINE
		if :: expired[w] -> goto DIE :: else fi;
#endif
		if
		:: happened++; known = DONE
		:: goto REPORT                  /* refused */
		:: flying++; goto DIE           /* no answer, or a 5xx: the lease stays */
		:: FAULT -> faults++; attempts--; goto REPORT                   /* 429 */
		:: FAULT -> faults++; attempts--; flying++;                     /* 503 */
#ifdef BUG_TRUST503
			goto REPORT
#else
			goto DIE
#endif
		fi }
	:: atomic { known == UNKNOWN ->         /* reconcile */
		if
		:: happened != 0 -> known = DONE
		:: happened == 0 -> known = NONE; goto REPORT
		:: goto REPORT
		:: FAULT -> faults++; attempts--; goto REPORT                   /* busy */
		fi }
	:: known == DONE
	fi;
	if                                      /* the claim behind the call, perhaps when the lease is over */
#ifdef BUG_NOCLAIM
	:: atomic { w <= CALLS && lock == 0 -> lock = w }
#else
	:: atomic { w <= CALLS && lock == 0 && !inbox && parked == ABSENT -> lock = w }
#endif
	:: else
	fi;
	if                                      /* handle, and COMMIT */
	:: atomic { lock == w -> assert(!inbox && happened == 1); inbox = 1; effect = ABSENT; token = 0; lease = 0;
		was_unknown = 0 }
	:: skip
	:: atomic { FAULT -> faults++; goto DIE }
	fi;
REPORT:	atomic { unlock() }
	if                                      /* end_lease, perhaps much later */
	:: atomic {
		if
#ifdef BUG_NOTOKEN
		:: effect != ABSENT ->
#else
		:: token == w ->
#endif
			was_unknown = was_unknown || (effect == UNKNOWN && known == NONE);
			effect = (known == UNKNOWN -> effect : known); lease = 0;
			if
			:: effect == NONE && was_unknown -> effect = DENIED
			:: effect == NONE && !was_unknown -> effect = ABSENT; token = 0
			:: else
			fi
		:: else
		fi }
	:: atomic { FAULT -> faults++ }
	fi;
DIE:	atomic { unlock(); known = 0; goto NEXT }
ACK:	assert(inbox || parked != ABSENT)
}

proctype World() {
end:	do
	:: atomic { flying != 0 -> flying--; if :: happened++ :: skip fi }
#ifdef SLOW_REMOTE
	:: atomic { lease -> lease = 0; expired[token] = 1 }
#else
	:: atomic { lease && flying == 0 -> lease = 0; expired[token] = 1 }
#endif
	:: atomic { FAULT && lock != 0 -> faults++; lock = 0 }              /* a session ends; its worker goes on */
	:: atomic { happened > 1 -> assert(false) }
	od
}

init { atomic { run Worker(1); run Worker(2); run World() } }
