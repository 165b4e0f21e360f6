/* SPDX-License-Identifier: MIT */
/* Models a database that goes back to what its standby has (sql/functions/lineage/).  Two daemons, which may be killed, take
 * two messages and their copies.  The work of one is in the database, and that of the other is an outside call.
 *
 * The call is made at most once.  In the end each message is done, parked, or named by a gap; with a journal it is done or
 * parked.  Both daemons come back after a failover, and their notes outlive them.
 *
 * Switches (-D):
 *   MAXF=n   so many faults: failovers, kills and copies
 *   JOURNAL  an operator runs inboxctl recover
 *   BUG_*    a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#define FAULT (nf < MAXF)
/* Each message is one bit of the sets, and so is each daemon in `proofs` and `reported`. */
#define WORK 1
#define CALL 2

typedef Database { byte done, parked, named, proofs; bit is_leased, has_gap }
Database db, standby;
#define COPY(to, from) to.done = from.done; to.parked = from.parked; to.named = from.named; to.proofs = from.proofs; \
	to.is_leased = from.is_leased; to.has_gap = from.has_gap
#define IS_REPLICATED (standby.done == db.done && standby.parked == db.parked && standby.named == db.named && \
	standby.proofs == db.proofs && standby.is_leased == db.is_leased && standby.has_gap == db.has_gap)
#define LACKS (~db.done & ~db.parked)
byte incarnation, reported; /* `reported` has the daemons that have checked this incarnation. */
byte queue = WORK | CALL, journal, calls, nf;

#ifdef BUG_NOSIGN
#define IS_ENTERED true
#else
#define IS_ENTERED (entered == incarnation)
#endif
#ifdef BUG_NOWAIT
#define MAY_CALL true
#else
#define MAY_CALL (reported == 3)
#endif
#define OR_KILLED if :: skip :: atomic { FAULT -> nf++; goto restart } fi

proctype Daemon(byte me) {
	byte entered, held;
	byte noted;   /* The witness file names these messages as stored. */
	bit has_call; /* It also has the note of a lease. */
	bit is_duplicate;
restart:
#ifdef BUG_NOTESINMEMORY
	noted = 0; has_call = 0;
#endif
login:	atomic {
		queue = queue | held; held = 0; is_duplicate = 0; entered = incarnation; reported = reported | me;
		if :: (noted & LACKS) != 0 -> db.has_gap = 1; db.named = db.named | (noted & LACKS) :: else fi;
		if :: has_call && (db.proofs & me) == 0 -> db.has_gap = 1; db.is_leased = 1 :: else fi
	}
end:	do
	:: entered != incarnation -> goto login /* The watch of each second finds that. */
	:: atomic { FAULT -> nf++; goto restart }
	:: if
		:: atomic { (queue & WORK) != 0 -> held = WORK; queue = queue & ~held }
		:: atomic { (queue & CALL) != 0 && MAY_CALL -> held = CALL; queue = queue & ~held }
		fi;
		atomic {
			if :: IS_ENTERED :: else -> goto login fi;
			is_duplicate = ((held & LACKS) == 0);
			if
			:: is_duplicate -> goto stored
			:: !is_duplicate && held == WORK -> db.done = db.done | WORK; goto stored
			:: !is_duplicate && held == CALL && db.is_leased -> db.parked = CALL; goto stored
			:: else -> db.is_leased = 1; db.proofs = db.proofs | me
			fi
		}
		OR_KILLED;
#ifndef BUG_NOTEAFTERCALL
		has_call = 1;
#endif
		atomic { calls++; assert(calls == 1) }
		OR_KILLED;
		has_call = 1;
		atomic { if :: IS_ENTERED -> db.done = db.done | CALL :: else -> goto login fi }
stored:		OR_KILLED;
#ifdef BUG_NONOTEOFDUPLICATE
		if :: !is_duplicate -> noted = noted | held :: else fi;
#else
		noted = noted | held;
#endif
#ifdef BUG_ACKBEFOREJOURNAL
		if :: journal = journal | held :: atomic { FAULT -> nf++; held = 0; goto restart } fi;
#else
		journal = journal | held;
#endif
		OR_KILLED;
		atomic { held = 0; is_duplicate = 0 } /* This is the acknowledgement. */
	od
}

proctype World() {
end:	do
	:: atomic { !IS_REPLICATED -> COPY(standby, db) }
	:: atomic { FAULT -> nf++; COPY(db, standby); incarnation++; reported = 0 }
	:: atomic { FAULT -> nf++; if :: queue = queue | WORK :: queue = queue | CALL fi }
#ifdef JOURNAL
	:: atomic { db.has_gap && (journal & LACKS & ~queue) != 0 -> queue = queue | (journal & LACKS) }
#endif
	od
}

/* At any time the faults may end, so that the system comes to rest. */
init {
	atomic { run Daemon(1); run Daemon(2); run World() }
	nf = MAXF;
#ifdef JOURNAL
	timeout -> assert((LACKS & (WORK | CALL)) == 0)
#else
	timeout -> assert((LACKS & ~db.named & (WORK | CALL)) == 0)
#endif
}
