/* SPDX-License-Identifier: MIT */
/* Models an ordered consumer with a journal during failovers (sql/functions/lineage/roll_call.sql, and held_by_gap).  Two daemons
 * take three messages, one at a time.  Both may be killed, and the first may stop or vanish for good.
 *
 * No message runs before an earlier one.  If no commit is lost and no daemon vanishes, all run without an operator's command.
 * The standby knows each daemon before it works, and nobody recovers while a daemon holds a delivery.
 *
 * Switches (-D):
 *   MAXF=n   so many faults: failovers, kills and stops
 *   RECOVER  an operator runs inboxctl recover, so all messages run in any case
 *   BUG_*    a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#define FAULT (nf < MAXF)
#define LAST 3

/* Messages are numbered, so `done`, `acked`, `journal` and `noted` each have the highest one.  Each daemon is one bit of `present`
 * and `reported`. */
typedef Database { byte done, present = 3; bit has_gap, is_presumed }
Database db, standby;
#define COPY(to, from) to.done = from.done; to.present = from.present; to.has_gap = from.has_gap; to.is_presumed = from.is_presumed
#define IS_REPLICATED (standby.done == db.done && standby.present == db.present && standby.has_gap == db.has_gap && \
	standby.is_presumed == db.is_presumed)
byte incarnation, reported = 3, acked, journal, nf;
bit is_awaited, is_delivered;
bit may_need_command;
#define ALL_REPORTED ((db.present & ~reported) == 0)

#if defined(BUG_NOWAIT)
#define IS_HELD db.has_gap
#elif defined(BUG_NOHOLD)
#define IS_HELD is_awaited
#else
#define IS_HELD (db.has_gap || is_awaited)
#endif

inline end_roll_call() {
	if
#ifndef BUG_NOPRESUME
	:: is_awaited && !ALL_REPORTED -> db.is_presumed = db.is_presumed || !db.has_gap; db.has_gap = 1
#endif
#if defined(BUG_CLOSEEARLY)
	:: !is_awaited && db.is_presumed -> db.has_gap = 0; db.is_presumed = 0
#elif !defined(BUG_NEVERCLOSE)
	:: ALL_REPORTED && db.is_presumed -> db.has_gap = 0; db.is_presumed = 0
#endif
	:: else
	fi;
	is_awaited = 0
}

inline log_in() {
	entered = incarnation; reported = reported | me; db.present = db.present | me;
	if :: noted > db.done -> db.has_gap = 1; db.is_presumed = 0 :: else fi;
	if :: ALL_REPORTED || !is_awaited -> end_roll_call() :: else fi
}

#define OR_KILLED if :: skip :: atomic { FAULT -> nf++; is_delivered = 0; goto killed } fi

proctype Daemon(byte me) {
	byte entered, noted;
login:	atomic { log_in() }
end:	do
	:: entered != incarnation -> goto login
	:: atomic { FAULT -> nf++; goto killed }
	:: atomic { me == 1 && FAULT -> nf++; break }
	:: atomic {
		entered == incarnation && (standby.present & me) && !IS_HELD && !is_delivered && acked < LAST -> is_delivered = 1;
		assert(db.done >= acked);
		if :: db.done == acked -> db.done++ :: else fi /* Otherwise it is a duplicate. */
	   }
		OR_KILLED;
		noted = acked + 1;
		OR_KILLED;
		journal = acked + 1;
		OR_KILLED;
		atomic { acked++; is_delivered = 0 }
	od;
#ifdef BUG_NOLASTLOGIN
	entered = incarnation;
#else
	atomic { log_in() }
#endif
	/* A failover between these two steps leaves the daemon missing. */
	atomic {
		if
#ifndef BUG_NOSIGNOFF
		:: entered == incarnation -> db.present = db.present & ~me
#endif
		:: else -> may_need_command = may_need_command || entered != incarnation
		fi;
		goto gone
	}
killed:	if :: goto login :: me == 1 -> may_need_command = 1 fi;
gone:	skip
}

proctype World() {
end:	do
	:: atomic { !IS_REPLICATED -> COPY(standby, db) }
	:: atomic {
		FAULT -> nf++; may_need_command = may_need_command || !IS_REPLICATED;
		COPY(db, standby); incarnation++; reported = 0; is_awaited = 1
	   }
	:: atomic { is_awaited && reported != 0 -> end_roll_call() } /* The 15 seconds are over. */
#ifdef RECOVER
	:: atomic {
		db.has_gap && !is_awaited && !is_delivered -> db.has_gap = 0; db.is_presumed = 0; db.present = db.present & reported;
		if :: journal > db.done -> db.done = journal :: else fi
	   }
#endif
	od
}

/* At any time the faults may end, so that the system comes to rest. */
init {
	atomic { run Daemon(1); run Daemon(2); run World() }
	nf = MAXF;
#ifdef RECOVER
	timeout -> assert(db.done == LAST)
#else
	timeout -> assert(db.done == LAST || (db.has_gap && may_need_command))
#endif
}
