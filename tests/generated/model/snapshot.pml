/* SPDX-License-Identifier: MIT */
/* The claim at REPEATABLE READ and SERIALIZABLE: src/inbox/locks.c and sql/functions/scheduling/order.sql.
 *
 * Such a transaction reads the snapshot of its first query.  It fails only if it writes a row that
 * was changed since.  Parking is a transaction of its own, at READ COMMITTED.
 *
 * Three messages of one entity.  Two workers have them all, and a third one runs retries.
 *
 * Switches (-D): VERSIONS (messages come in any order, and their number is their version);
 * BUG_*, a mistake that must be found.
 */
#define N 3
mtype = { NEW, DONE, DUE, ASLEEP };
mtype state[N] = NEW;
byte key[N], entity;    /* who has the lock */
bit is_deleting[N];     /* a retry has locked the parked row */
bit is_changed[N];      /* the parked row, since the snapshot of the retry */
byte version;           /* of the entity; 0: none */

#define HOLDS(s, m) (s[m] == DUE || s[m] == ASLEEP)
#define OLDER_HOLDS(s, m) ((m > 0 && HOLDS(s, 0)) || (m > 1 && HOLDS(s, 1)))
#define OLDER_NEW(m) ((m > 0 && state[0] == NEW) || (m > 1 && state[1] == NEW))
#define WAKES(o, m) (o < m && HOLDS(state, o) && !is_deleting[o])
#define IS_FORGOTTEN(m) (state[m] == ASLEEP && !OLDER_HOLDS(state, m))

inline snapshot() {
	d_step { seen[0] = state[0]; seen[1] = state[1]; seen[2] = state[2]; seen_version = version }
}
inline try(l) { atomic { if :: l == 0 -> l = me :: else fi } }
inline release(l) { if :: l == me -> l = 0 :: else fi }
inline finish(m) {
	release(key[m]); release(entity);
	seen[0] = 0; seen[1] = 0; seen[2] = 0; seen_version = 0
}
#define HAS_LOCKS(m) (key[m] == me && entity == me)

inline begin(m) {
#if defined(BUG_LATELOCKS)
	snapshot(); try(key[m]); try(entity)
#elif defined(BUG_LATEENTITY)
	try(key[m]); snapshot(); try(entity)
#else
	try(key[m]); try(entity); snapshot()
#endif
}

/* An effect outside stays, also if the commit fails. */
inline apply(m) {
	assert(state[m] != DONE);
#ifdef VERSIONS
	assert(version <= m);
	version = m + 1;
#else
	assert(!OLDER_NEW(m) && !OLDER_HOLDS(state, m));
#endif
	state[m] = DONE
}

/* will_be_woken writes the row that it relies on. */
inline rely_on(o) {
#ifndef BUG_ONLYLOCK
	is_changed[o] = 1;
#endif
	state[at] = ASLEEP
}

active [2] proctype Worker() {
	byte me = _pid + 1, at, seen_version; mtype seen[N]; bit must_park, is_behind;
	do
	:: at == N -> break
#ifdef VERSIONS
	:: at < N -> at++
#endif
	:: at < N ->
		begin(at);
		atomic {
			if
			:: !HAS_LOCKS(at) -> finish(at)                         /* busy */
			:: HAS_LOCKS(at) && seen[at] != NEW -> finish(at); at++
			:: HAS_LOCKS(at) && seen[at] == NEW ->
				if
				:: state[at] == DONE -> finish(at)              /* the insert fails */
				:: state[at] != DONE && seen_version > at -> finish(at); at++
				:: else ->
					assert(state[at] == NEW);
					is_behind = OLDER_HOLDS(seen, at);
					if
					:: !is_behind -> apply(at)
					:: must_park = 1
					:: skip                                 /* any other conflict */
					fi;
					finish(at)
				fi
			fi }
		atomic {
			if
			:: must_park && key[at] == 0 && state[at] == NEW ->
				if
				:: is_behind && WAKES(1, at) -> rely_on(1)
				:: is_behind && !WAKES(1, at) && WAKES(0, at) -> rely_on(0)
				:: else -> state[at] = DUE
				fi
			:: else
			fi;
			must_park = 0; is_behind = 0 }
	od
}

active proctype Retry() {
	byte me = 3, m, next, seen_version; mtype seen[N];
end:	do
	:: atomic { if :: state[0] == DUE -> m = 0 :: state[1] == DUE -> m = 1 :: state[2] == DUE -> m = 2 fi }
		try(key[m]); try(entity);
		atomic { snapshot(); is_changed[m] = 0 }
		if
		:: atomic { HAS_LOCKS(m) && !is_changed[m] && !OLDER_HOLDS(seen, m) -> is_deleting[m] = 1 }
			atomic {
				if :: seen_version > m -> state[m] = DONE :: else -> apply(m) fi;
				next = m + 1;                                   /* wake_next */
				do
				:: next < N && HOLDS(seen, next) -> state[next] = DUE; break
				:: next < N && !HOLDS(seen, next) -> next++
				:: next == N -> break
				od;
				is_deleting[m] = 0; next = 0;
				assert(!IS_FORGOTTEN(1) && !IS_FORGOTTEN(2)) }
		:: skip
		fi;
		atomic { finish(m); m = 0 }
	od
}
