/* SPDX-License-Identifier: MIT */
/* The messages of one entity are debounced, with redeliveries, failures and kills: sql/functions/scheduling/debounce.sql.
 * Effects only become newer, and the last message has one.  Each atomic step is one transaction.
 *
 * Switches (-D):
 *   BUG_*         a mistake that must be found
 */
#define N 3
byte place[N];                  /* A message without a row in parked has the place 0. */
bit inbox[N], running[N], failed[N];
byte places, effect, faults;

inline supersede() {
	newest = 0;
	for (k : 0 .. N - 1) { newest = (place[k] > newest && !failed[k] -> place[k] : newest) }
	for (k : 0 .. N - 1) {
		if
		:: place[k] > 0 && place[k] < newest && !running[k] ->
			place[k] = 0; failed[k] = 0;
#ifndef BUG_NOKEY
			inbox[k] = 1
#endif
		:: else
		fi
	}
}

active proctype Parker() {
	byte m, k, newest;
end:	do
	:: atomic { m < N ->
		if :: !inbox[m] && place[m] == 0 -> places++; place[m] = places; supersede() :: else fi; m++ }
	:: atomic { faults < 2 -> faults++; m = 0 }                 /* Nothing was acknowledged before a kill. */
	od
}

#define IS_OLDER(k) (place[k] > 0 && place[k] < place[m])
#define BLOCKS(k) (IS_OLDER(k) && running[k])

active [N] proctype Worker() {
	byte m = _pid - 1, k, newest;
end:	do
	:: atomic {
#if defined(BUG_NOORDER)
		place[m] > 0 && !failed[m] ->
#elif defined(BUG_SLEEP)
		place[m] > 0 && !failed[m] && !IS_OLDER(0) && !IS_OLDER(1) && !IS_OLDER(2) ->
#else
		place[m] > 0 && !failed[m] && !BLOCKS(0) && !BLOCKS(1) && !BLOCKS(2) ->
#endif
		supersede(); running[m] = place[m] > 0
	   };
	   if
	   :: atomic { running[m] -> assert(effect <= m); effect = m + 1; inbox[m] = 1; place[m] = 0; running[m] = 0 }
	   :: atomic { running[m] && faults < 2 -> faults++; running[m] = 0 }
	   :: atomic { running[m] && m < N - 1 -> failed[m] = 1; running[m] = 0 }
	   :: !running[m]
	   fi
	od
}

active proctype World() {
	timeout -> assert(effect == N)
}
