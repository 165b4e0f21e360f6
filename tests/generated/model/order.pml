/* SPDX-License-Identifier: MIT */
/* Order without versions, or with STREAM an offset: src/worker/features/order.c and sql/functions/scheduling/order.sql.
 *
 * Three messages of one entity.  Two workers have them all, as after a change of the active consumer.  Each takes one or
 * two at a time.  A third process retries or discards parked messages.
 *
 * Switches (-D): STREAM (no inbox decides); BUG_*, a mistake that must be found.
 */
#define N 3
mtype = { NEW, DONE, DUE, ASLEEP, DISCARDED };
mtype state[N] = NEW;
byte key[N], entity;    /* who has the lock */
byte offset;
#define HOLDS(m) (state[m] == DUE || state[m] == ASLEEP)
#define OLDER_HOLDS(m) ((m > 0 && HOLDS(0)) || (m > 1 && HOLDS(1)))
#define OLDER_NEW(m) ((m > 0 && state[0] == NEW) || (m > 1 && state[1] == NEW))

#ifdef STREAM
#ifdef BUG_NOCOMPARE
#define FITS true
#else
#define FITS (offset == at)
#endif
active [2] proctype Worker() {
	byte at;
	do
	:: at == N -> break
	:: atomic { at < offset -> at++ }
	:: atomic { at < N && FITS ->           /* work or parking; the answer may be lost */
		assert(state[at] == NEW && !OLDER_NEW(at));
		if
		:: state[at] = DONE
		:: state[at] = DISCARDED
#ifdef BUG_PARKLATER
		:: skip
#endif
		fi;
		offset = at + 1;
		if :: at++ :: skip fi }
	od
}
#else
inline apply(m) { assert(state[m] != DONE && !OLDER_NEW(m) && !OLDER_HOLDS(m)); state[m] = DONE }
inline try(l) { if :: l == 0 -> l = me :: else fi }
inline release(l) { if :: l == me -> l = 0 :: else fi }
inline look() { atomic { try(entity); is_behind = HOLDS(0) || HOLDS(1) || HOLDS(2) } }

active [2] proctype Worker() {
	byte me = _pid + 1, at, last, m; bit is_behind, must_park;
	do
	:: at == N -> break
	:: at < N ->
		if :: last = at :: at + 1 < N -> last = at + 1 fi;
#ifdef BUG_ENTITYFIRST
		look();
#endif
		atomic { try(key[at]); try(key[last]) }
#ifndef BUG_ENTITYFIRST
		look();
#endif
		atomic {
			m = at; must_park = 0;
			do
			:: m > last -> break
#ifdef BUG_OVERTAKE
			:: m <= last && key[m] != me -> m++
#else
			:: m <= last && key[m] != me -> break
#endif
			:: m <= last && key[m] == me ->
				if
				:: state[m] != NEW -> m++
				:: state[m] == NEW && entity != me -> break
				:: state[m] == NEW && entity == me && !is_behind -> apply(m); m++
				:: state[m] == NEW && entity == me -> must_park = 1; break
				fi
			od;
			release(key[at]); release(key[last]); release(entity); at = m }
		atomic {                        /* a transaction of its own, without the entity's lock */
			if
			:: must_park && key[at] == 0 && state[at] == NEW ->
#ifdef BUG_SLEEP
				state[at] = (is_behind -> ASLEEP : DUE)
#else
				state[at] = (is_behind && OLDER_HOLDS(at) -> ASLEEP : DUE)
#endif
			:: else
			fi }
	od
}

inline leave(m) {
	if
	:: state[m] = DISCARDED
	:: state[m] == DUE && !OLDER_HOLDS(m) -> apply(m)
	:: state[m] == DUE && OLDER_HOLDS(m) -> state[m] = ASLEEP
	fi;
	if                                      /* wake_next */
	:: m == 0 && !HOLDS(0) && HOLDS(1) -> state[1] = DUE
	:: m < 2 && !HOLDS(m) && !HOLDS(1) && HOLDS(2) -> state[2] = DUE
	:: else
	fi
}

#define MAY(m) (HOLDS(m) && key[m] == 0 && entity == 0)
active proctype Parked() {
end:	do
	:: atomic { MAY(0) -> assert(state[0] == DUE); leave(0) }
	:: atomic { MAY(1) -> assert(state[1] == DUE || OLDER_HOLDS(1)); leave(1) }
	:: atomic { MAY(2) -> assert(state[2] == DUE || OLDER_HOLDS(2)); leave(2) }
	od
}
#endif
