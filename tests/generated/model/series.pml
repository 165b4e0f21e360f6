/* SPDX-License-Identifier: MIT */
/* Models a series: the messages of a frame commit one by one, and share one flush before their acks.
 *
 * A commit does not wait for the disk.  Everybody sees it at once, and a crash of the server undoes it unless a
 * flush, by whomever, has followed.  The next claim is sent with the COMMIT.  A failure ends the series.
 *
 * A lookup says which messages are duplicates, and those ride in the transaction of a neighbour.  The lookup is only a
 * hint, so here it may say anything.  The claim decides, and at most one handler runs in a transaction.
 *
 * Behind a pooler, a crash may leave a worker's connection alone.  So the flush also asks whether the server is still in
 * the life that the worker's login saw.
 *
 * Worker 0 gets three messages, and worker 1 a copy of one of them.  What a worker does not acknowledge, it gets again.
 * A set of messages has a bit for each key.
 *
 * Switches (-D):
 *   MAXF=n               so many faults
 *   OWN_FLUSH            each commit waits for the disk, as with `batch.share_flush: false`
 *   POOLER               the workers are behind a pooler in transaction mode
 * Mistakes that must be found:
 *   BUG_TRUSTPOOLER      the connection to a pooler vouches for the server
 *   BUG_ACKFIRST         the acks do not wait for the flush
 *   BUG_FAILURENOFLUSH   a series that ends early is not flushed
 *   BUG_TRUSTDUPLICATE   a series of only duplicates is not flushed
 *   BUG_OTHERSESSION     a new session flushes for a lost one
 *   BUG_ACKREST          the messages behind the end of a series are acknowledged
 *   BUG_TRUSTCOMMIT      a COMMIT without an answer counts as done
 *   BUG_GOESON           the series goes on after a failure
 *   BUG_KEEPNEXT         the next claim stays open when the series ends
 *   BUG_STALENEXT        the next claim is used although its session was replaced
 *   BUG_TRUSTKNOWN       a message that the lookup knows is not claimed
 *   BUG_TRUSTNEW         a message that the lookup does not know runs, whatever its claim says
 *   BUG_RUNALL           all new messages of a transaction run
 *   BUG_KEEPCLAIM        the claim of a new message that has not run is committed
 */
#ifndef MAXF
#define MAXF 2
#endif
#define FAULT (faults < MAXF)
#define ALL 7
#define FIRST(set) ((set) & ~((set) - 1))
#define SEVERAL(set) ((set) != FIRST(set))

byte keys, effects;                 /* These are committed. */
byte disk_keys, disk_effects;
byte claimed[2];                    /* A worker's open transaction has inserted these keys. */
bit is_lost[2];                     /* A worker's session has ended. */
bit is_other_life[2];               /* The server has crashed since the worker's login. */
byte unacked[2];
byte faults;

inline flush() { disk_keys = keys; disk_effects = effects }
inline lose(worker) { is_lost[worker] = 1; claimed[worker] = 0 }
inline log_in() { is_other_life[w] = is_other_life[w] && !is_lost[w]; is_lost[w] = 0 }
inline reconnect() { log_in(); is_replaced = 1 }

inline crash(worker) {
	if
	:: lose(worker)
#ifdef POOLER
	:: !claimed[worker] -> is_other_life[worker] = 1
#endif
	fi
}

/* Takes the messages of the next transaction, and claims them.  A key that the other worker holds is busy. */
inline claim() {
	select(hint : 0 .. ALL);
	group = 0;
	do
	:: rest && !SEVERAL((group | FIRST(rest)) & ~hint) -> group = group | FIRST(rest); rest = rest & ~group
	:: else -> break
	od;
	known = group & keys;
#ifdef BUG_TRUSTKNOWN
	known = known | group & hint;
#endif
#ifdef BUG_TRUSTNEW
	known = known & hint;
#endif
	fresh = group & ~known & ~claimed[1 - w];
	claimed[w] = (is_lost[w] -> 0 : fresh);
	hint = 0
}

inline commit() {
	assert(!SEVERAL(fresh));        /* Each message has its own transaction, */
	assert(!(effects & fresh));     /* and its effect once. */
	keys = keys | claimed[w]; effects = effects | fresh; claimed[w] = 0;
	assert(keys == effects);
#ifdef OWN_FLUSH
	flush()
#endif
}

proctype Worker(bit w) {
	byte rest, settled;             /* These belong to the series, */
	byte hint, group, known, fresh; /* and these to its current transaction. */
	bit is_replaced, has_worked, has_failed;
end_idle:
	atomic { unacked[w] & ~claimed[1 - w] ->
		rest = unacked[w] & ~claimed[1 - w]; log_in() }
begin:	atomic { claim() }
handle:	atomic {
		if
		:: is_lost[w] -> reconnect();
#ifndef BUG_STALENEXT
			rest = rest | group; goto begin
#endif
#ifndef BUG_RUNALL
		:: !is_lost[w] && SEVERAL(fresh) ->     /* The hint was wrong: the other new messages come again. */
			fresh = FIRST(fresh);
#ifndef BUG_KEEPCLAIM
			claimed[w] = fresh
#endif
#endif
		:: else
		fi;
		assert(!(fresh && has_failed))  /* After a failure, the consumer decides what runs next. */
	}
	if
	:: atomic { !is_lost[w] -> commit(); settled = settled | known | fresh; has_worked = has_worked || fresh }
	:: atomic { FAULT && fresh -> faults++; claimed[w] = 0; has_failed = 1;     /* The handler or COMMIT fails. */
#ifndef BUG_GOESON
		goto finish
#endif
	   }
	:: atomic { FAULT && !is_lost[w] -> faults++; commit(); lose(w); goto handle }  /* The answer is lost. */
	:: atomic { is_lost[w] ->
#ifdef BUG_TRUSTCOMMIT
		unacked[w] = unacked[w] & ~fresh;
#endif
		goto handle }
	fi;
	/* The next claim is already on its way when the worker decides whether to go on. */
	if
	:: atomic { rest && (group == (known | fresh)) -> claim(); goto handle }
	:: atomic { claim(); rest = rest | group; group = 0; known = 0; fresh = 0 }
#ifndef BUG_KEEPNEXT
		claimed[w] = 0
#endif
	fi;
finish:	atomic {
#ifdef BUG_OTHERSESSION
		is_replaced = 0;
#endif
		if
#if defined(OWN_FLUSH) || defined(BUG_ACKFIRST)
		:: skip
#else
		:: is_lost[w] || is_replaced -> settled = 0
#ifndef BUG_TRUSTPOOLER
		:: is_other_life[w] -> settled = 0; lose(w)
#endif
		:: else -> flush()
#endif
#ifdef BUG_FAILURENOFLUSH
		:: has_failed && !is_lost[w] && !is_replaced
#endif
#ifdef BUG_TRUSTDUPLICATE
		:: !has_worked && !is_lost[w] && !is_replaced
#endif
		fi;
#ifdef BUG_ACKREST
		settled = settled | rest;
#endif
		rest = 0; group = 0; known = 0; fresh = 0; is_replaced = 0; has_worked = 0; has_failed = 0
	}
	atomic {
		assert(!claimed[w]);            /* An idle worker holds no key. */
		if
		:: unacked[w] = unacked[w] & ~settled
		:: FAULT -> faults++            /* The acks are lost. */
		fi;
		settled = 0; goto end_idle
	}
}

proctype Server() {
end:	do
	:: atomic { disk_keys != keys -> flush() }      /* The WAL writer has its turn. */
	:: atomic { FAULT -> faults++; if :: lose(0) :: lose(1) fi }
	:: atomic { FAULT -> faults++; keys = disk_keys; effects = disk_effects; crash(0); crash(1) }
	od
}

/* Each acknowledged message has its effect on the disk, and in the end all are acknowledged. */
proctype Watch(byte copy) {
	if
	:: atomic { (ALL & ~unacked[0] | copy & ~unacked[1]) & ~disk_effects -> assert(false) }
	:: atomic { timeout -> assert(!unacked[0] && !unacked[1]) }
	fi
}

init {
	atomic {
		unacked[0] = ALL;
		if :: unacked[1] = 1 :: unacked[1] = 2 :: unacked[1] = 4 fi;
		run Worker(0); run Worker(1); run Server(); run Watch(unacked[1])
	}
}
