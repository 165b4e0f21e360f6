/* SPDX-License-Identifier: MIT */
/* `commit: real`: the lease, the marks of a program's commits, and the takeover by a later attempt.
 *
 * One key; two workers, each with a copy of the message.  The number of an attempt is its token.  An attempt has two
 * connections.  Their statements may reach the server at any later time, so they outlive the program and the worker.
 * A crash of the server loses the commits after the last flush of its log.
 *
 * The assertions:
 *   commit_work     no commit without a mark, and no repetition unless it was asked for
 *   end_BEGIN       no attempt begins while a session of an earlier one can commit
 *   CLAIM           a message is unresolved only after a fault and a mark, and done only if its program ended well
 *
 * Switches (-D):
 *   MAXF=n        so many faults
 *   ATTEMPTS=n    so many attempts, at most 4
 *   RETRY         `interrupted: retry`
 *   AT_END        worker 2 has `commit: at_end`, as during a rollout
 *   POOLER        a mark does not identify a session.  The takeover waits for the end of the lease, when the worker is
 *                 dead, and for the statements that began before it (the timer that kills it is assumed)
 *   BUG_*         a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#ifndef ATTEMPTS
#define ATTEMPTS 3
#endif
#define FAULT (faults < MAXF)
/* A set of connections is a byte with two bits for each attempt. */
#define OF(attempt) (3 << 2 * (attempt - 1))
#define OWNER(c) (c / 2 + 1)
#define BIT(c) (1 << c)
mtype = { NONE, UNKNOWN, COMMITTED, DONE, SUCCESS, FAILURE, AGAIN, KILLED };

/* The tables, and their state at the last flush. */
byte token; mtype effect = NONE; byte marks;
byte disk_token; mtype disk_effect = NONE; byte disk_marks;
bit inbox, parked;

bit lease;              /* The lease lasts, and the backend of its worker lives. */
bit key_locked;         /* A transaction of `at_end` has claimed the key. */
byte sharing;           /* These connections have an uncommitted mark, and lock the lease row. */
byte unchecked;         /* These connections commit without a check. */
byte late;              /* These are in a procedure that began a transaction after the end of the lease. */
byte attempts, faults;

/* Only the assertions read these. */
byte author;            /* This attempt has committed last. */
bit asked, may_have_written, ended_well;

inline flush() { disk_token = token; disk_effect = effect; disk_marks = marks }
inline commit_asynchronously() { if :: flush() :: FAULT fi }

inline commit_work(attempt) {
	flush();
	assert((marks & OF(attempt)) || ended_well && (effect == DONE || inbox));
	if
	:: author != attempt -> assert(author == 0 || asked); author = attempt; asked = 0
	:: else
	fi
}

#ifdef BUG_NOTOKEN
#define MAY_MARK(c) (OWNER(c) <= attempts)
#else
#define MAY_MARK(c) (OWNER(c) == token)
#endif

proctype Connection(byte c) {
end:	do
	:: atomic { MAY_MARK(c) && !((sharing | unchecked) & BIT(c)) ->
		if
		:: sharing = sharing | BIT(c)                   /* The mark is in the program's transaction. */
		:: unchecked = unchecked | BIT(c);              /* Another session commits the mark first. */
			may_have_written = 1;
#if defined(BUG_WRONGBACKEND)
			marks = marks | BIT((c ^ 1));
#elif !defined(BUG_MARKLATER)
			marks = marks | BIT(c);
#endif
			commit_asynchronously()
#ifdef BUG_ONEMARK
		:: marks != 0 -> unchecked = unchecked | BIT(c)
#endif
#ifdef BUG_MARKREADS
		:: marks = marks | BIT(c)
#endif
		fi }
	:: atomic { sharing & BIT(c) -> sharing = sharing & ~BIT(c);
		if
		:: marks = marks | BIT(c); unchecked = unchecked | BIT(c); may_have_written = 1; commit_work(OWNER(c))
		:: skip                                         /* The commit fails. */
#ifdef BUG_FAILEDCOMMIT
			; unchecked = unchecked | BIT(c)
#endif
		fi }
	:: atomic { unchecked & BIT(c) -> commit_work(OWNER(c));
#ifdef POOLER
		late = (lease -> late : late | BIT(c))
#endif
		}
	:: atomic { unchecked & BIT(c) -> unchecked = unchecked & ~BIT(c); late = late & ~BIT(c) }
	od
}

#ifdef BUG_NOROWLOCK
#define ROW_IS_FREE true
#else
#define ROW_IS_FREE (sharing == 0)
#endif

#if defined(BUG_NOWAIT)
#define BACKENDS_ARE_GONE true
#elif defined(BUG_XACTSTART)
#define BACKENDS_ARE_GONE (marks == 0 || (unchecked & ~late) == 0)
#elif defined(POOLER)
#define BACKENDS_ARE_GONE (marks == 0 || unchecked == 0)
#else
#define BACKENDS_ARE_GONE ((unchecked & marks) == 0)
#endif

#ifdef BUG_NOKEYLOCK
#define KEY_IS_FREE true
#else
#define KEY_IS_FREE (!key_locked)
#endif

#ifdef BUG_NOLEASE
#define LEASE_IS_OVER true
#else
#define LEASE_IS_OVER (!lease)
#endif

inline interrupted() {
#ifdef RETRY
	asked = 1
#else
	effect = UNKNOWN
#endif
}

proctype Worker(byte w) {
	byte mine; mtype outcome;
end_BEGIN:
	atomic { !inbox && !parked && KEY_IS_FREE && LEASE_IS_OVER && ROW_IS_FREE && BACKENDS_ARE_GONE ->
#ifdef BUG_NOGATE
		if :: w == 2 -> marks = 0 :: else fi;
#endif
		if :: marks != 0 && effect == NONE -> interrupted() :: else fi;
		marks = 0; token = 0;
		if
		:: effect != NONE -> commit_asynchronously(); goto CLAIM
		:: effect == NONE && attempts == ATTEMPTS -> goto STOP
		:: else
		fi;
		assert((sharing | unchecked) == 0);
		attempts++; mine = attempts;
#ifdef AT_END
		if :: w == 2 -> key_locked = 1; goto ONE_TRANSACTION :: else fi;
#endif
		token = mine; lease = 1; commit_asynchronously() }

	/* The program has ended, and the worker notes how. */
	if
	:: atomic { ROW_IS_FREE ->
		if
		:: outcome = SUCCESS
#ifdef BUG_ENDNOWAIT
		:: true ->
#else
		:: BACKENDS_ARE_GONE ->
#endif
			if :: outcome = FAILURE :: outcome = AGAIN :: FAULT -> faults++; outcome = KILLED fi
		fi;
		if
		:: token == mine ->
			if
			:: outcome == SUCCESS -> effect = DONE; ended_well = 1
			:: outcome == AGAIN && marks != 0 -> asked = 1
#ifndef BUG_RETRYFAILED
			:: outcome == FAILURE && marks != 0 -> effect = COMMITTED
#endif
			:: outcome == KILLED && marks != 0 -> interrupted()
			:: else
			fi;
#ifndef BUG_KEEPTOKEN
			token = 0;
#endif
			marks = (effect == DONE -> marks : 0); lease = 0; commit_asynchronously()
#ifdef BUG_STALEDONE
		:: token != mine && outcome == SUCCESS -> effect = DONE
#endif
		:: else
		fi;
		mine = 0; outcome = 0 }
	:: atomic { FAULT -> faults++; lease = lease && token != mine; mine = 0; goto end_BEGIN }
	fi;

CLAIM:	if
	:: atomic { !key_locked ->
		if
		:: effect == DONE ->
			assert(ended_well && !inbox); inbox = 1; effect = NONE; token = 0; marks = 0; flush()
		:: effect == UNKNOWN -> assert(may_have_written && faults > 0); parked = 1; flush()
		:: effect == COMMITTED -> parked = 1; flush()
		:: else
		fi;
		goto end_BEGIN }
	:: atomic { FAULT -> faults++;
#ifdef BUG_VERDICTINMEMORY
		effect = (parked || effect == DONE -> effect : NONE);
#endif
		goto end_BEGIN }
	fi;

#ifdef AT_END
ONE_TRANSACTION:
	atomic {
		if
		:: key_locked -> assert(!inbox && (author == 0 || asked)); author = mine; asked = 0; inbox = 1; flush()
		:: skip
		fi;
		key_locked = 0; mine = 0; goto end_BEGIN }
#endif
STOP:	skip
}

proctype World() {
end:	do
	/* The worker is frozen for longer than its lease, or has lost its session.  It may go on at any time. */
	:: atomic { FAULT && lease -> faults++; lease = 0 }
	/* The server crashes.  Programs may connect again. */
	:: atomic { FAULT -> faults++; token = disk_token; effect = disk_effect; marks = disk_marks;
		lease = 0; key_locked = 0; sharing = 0; unchecked = 0; late = 0 }
	/* An operator retries or resolves the message. */
	:: atomic { parked -> parked = 0;
		if
		:: effect == COMMITTED || effect == UNKNOWN -> effect = NONE; asked = 1; may_have_written = 0
		:: effect == UNKNOWN -> effect = DONE; ended_well = 1
		:: skip
		fi;
		flush() }
	od
}

init {
	byte c;
	atomic {
		run Worker(1); run Worker(2); run World();
		for (c : 0 .. 2 * ATTEMPTS - 1) { run Connection(c) }
	}
}
