/* SPDX-License-Identifier: MIT */
/* Models a replay of two messages (sql/functions/scheduling/replay.sql).  Its feeder is killed, and its command repeated.  Two
 * workers take the parked rows and may die, the broker delivers a late copy, and an operator stops the replay and erases the second message.
 *
 * Each message runs once and in its order, unless it is erased.  No content is left after a successful erase.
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
#define FIRST(set) (((set) & 1) != 0 -> 1 : (set) & 2)
byte content = 3, inbox = 3, items, parked, taken, locked, ran, erased;
bit is_started, is_row_locked, is_stopped;
byte nf;

proctype Command() {
	byte next, read;
again:	atomic {
#ifdef BUG_STARTAGAIN
		is_started = 0;
#endif
		if :: !is_started -> items = content; is_started = 1 :: else fi }
end:	do
	:: atomic { items != 0 && !is_stopped && !is_row_locked ->
			is_row_locked = 1; next = FIRST(items); read = next & content }
		if
		:: atomic { items = items & ~next; parked = parked | read; is_row_locked = 0;
#ifdef BUG_FORGETKEY
			inbox = inbox & ~next
#endif
			}
		:: atomic { FAULT -> nf++; is_row_locked = 0; goto again }
		fi
	:: atomic { FAULT -> nf++; goto again }
	od
}

proctype Worker() {
	byte own;
end:	do
#ifdef BUG_NOLIMIT
	:: atomic { (parked & ~taken) != 0 -> own = FIRST(parked & ~taken); taken = taken | own }
#else
	:: atomic { (FIRST(parked) & ~taken) != 0 -> own = FIRST(parked); taken = taken | own }
#endif
		if
		:: atomic { (parked & own) == 0 -> taken = taken & ~own }
		:: atomic { (parked & own) != 0 -> locked = locked | own }
			atomic {
				if
				:: assert(ran < own); ran = ran | own; parked = parked & ~own; content = content | own
				:: FAULT -> nf++
				fi;
				locked = locked & ~own; taken = taken & ~own }
		fi
	od
}

proctype Stop() {
	atomic { !is_row_locked -> is_stopped = 1; items = items | (parked & ~locked); parked = parked & locked }
	is_stopped = 0
}

proctype Erase() {
	atomic {
#ifndef BUG_ERASEUNLOCKED
		!is_row_locked &&
#endif
		(locked & 2) == 0 -> content = content & 1; parked = parked & 1; erased = 2 }
}

proctype Copy() {
	assert(inbox == 3)
}

init {
	atomic { run Command(); run Worker(); run Worker(); run Stop(); run Copy(); if :: run Erase() :: skip fi }
	timeout -> assert((ran | erased) == 3 && ((content | parked) & erased) == 0)
}
