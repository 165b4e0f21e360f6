/* SPDX-License-Identifier: MIT */
/* Models one name of a timeout (sql/functions/records/timeouts.sql).  Two transactions cancel or replace it, and commit or roll
 * back.  Two publishers move it to the outbox and send it.  They ignore the lease, as during a takeover, and may die.
 *
 * A message is never published exactly if a committed call has said true for it.  No call says false while one waits.
 *
 * Switches (-D):
 *   MAXF=n   so many faults
 *   BUG_*    a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#define FAULT (nf < MAXF)
/* Each message is one bit of these sets. */
byte written = 1, delayed = 1, outbox, sent, cancelled;
bit locked; /* An open transaction has deleted a row with the name. */
byte nf;

proctype Caller(byte replacement) {
	byte seen, deleted;
again:	seen = delayed; /* The DELETE takes its snapshot, and may then wait. */
	atomic { !locked -> deleted = seen & delayed; locked = (deleted != 0) }
	if
	:: deleted != 0
#ifdef BUG_CANCELINOUTBOX
	:: atomic { deleted == 0 && !locked && delayed == 0 && outbox != 0 -> deleted = outbox; locked = 1 }
#endif
	:: atomic { deleted == 0 && !locked ->
#ifndef BUG_TRUSTSNAPSHOT
		if :: delayed != 0 -> goto again :: else fi; /* The INSERT conflicts. */
#endif
		locked = 1 }
	fi;
	assert(deleted != 0 || delayed == 0);
	atomic {
		if
		:: skip /* It rolls back. */
		:: assert((cancelled & deleted) == 0);
			cancelled = cancelled | deleted; outbox = outbox & ~deleted;
			if :: delayed = 0 :: delayed = replacement; written = written | replacement fi
		fi;
		locked = 0
	}
}

proctype Publisher() {
	byte held;
end:	do
	:: atomic { delayed != 0 && !locked -> locked = 1; held = delayed }
#ifdef BUG_SENDBEFORECOMMIT
		sent = sent | held;
#endif
		if
		:: atomic { outbox = outbox | held; delayed = 0; locked = 0 }
		:: atomic { FAULT -> nf++; locked = 0 }
		fi
	:: atomic { outbox != 0 -> held = outbox } /* Reading leaves no mark. */
		if
		:: sent = sent | held; outbox = outbox & ~held
		:: atomic { FAULT -> nf++; sent = sent | held }
		:: atomic { FAULT -> nf++ }
		fi
	od
}

init {
	atomic { run Caller(2); run Caller(4); run Publisher(); run Publisher() }
	timeout -> assert((sent & cancelled) == 0 && (sent | cancelled) == written)
}
