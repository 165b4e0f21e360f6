/* SPDX-License-Identifier: MIT */
/* The messages of one entity are debounced, with redeliveries, failures, kills and a discard:
 * sql/functions/scheduling/newest.sql.  One message may have another route.  Each atomic step is one transaction.
 *
 * Effects only become newer.  The other route sees the change before it.  The last message that is left has an effect.
 *
 * Switches (-D):
 *   BUG_*         a mistake that must be found
 */
#define N 4
#define NONE 255
bit parked[N], inbox[N], running[N], failed[N];
byte replaced_by[N] = NONE;
byte other = NONE, discarded = NONE, effect, faults;

#define IS_IN_ORDER(k) (parked[k] && replaced_by[k] == NONE)
#define IS_OLDER(k) (IS_IN_ORDER(k) && k < m)

/* Lets the newest of the consecutive messages from m on replace the others. */
inline fold() {
	newest = m;
	for (k : m + 1 .. N - 1) {
		if
#ifdef BUG_ACROSS
		:: IS_IN_ORDER(k) && k == other -> skip
#else
		:: IS_IN_ORDER(k) && k == other -> break
#endif
		:: IS_IN_ORDER(k) && k != other ->
			replaced_by[newest] = k;
#ifdef BUG_EARLYKEY
			parked[newest] = 0; inbox[newest] = 1;
#endif
			newest = k
		:: else
		fi
	}
}

/* Finishes m and all that lead to it. */
inline finish() {
	parked[m] = 0; inbox[m] = 1;
	k = m;
	do
	:: k > 0 -> k--;
		if
		:: parked[k] && replaced_by[k] != NONE && !parked[replaced_by[k]] ->
			parked[k] = 0; replaced_by[k] = NONE;
#ifndef BUG_NOKEY
			inbox[k] = 1
#endif
		:: else
		fi
	:: else -> break
	od
}

active proctype Parker() {
	byte m;
	if :: other = 1 :: other = 2 :: skip fi;
end:	do
	:: atomic { m < N -> parked[m] = parked[m] || !inbox[m] && m != discarded; m++ }
	:: atomic { faults < 2 -> faults++; m = 0 }                 /* Nothing was acknowledged before a kill. */
	od
}

active [N] proctype Worker() {
	byte m = _pid - 1, k, newest;
end:	do
	:: atomic {
#ifdef BUG_NOORDER
		IS_IN_ORDER(m) && (!failed[m] || IS_IN_ORDER(m + 1)) ->
#else
		IS_IN_ORDER(m) && (!failed[m] || IS_IN_ORDER(m + 1)) && !IS_OLDER(0) && !IS_OLDER(1) && !IS_OLDER(2) ->
#endif
		if :: m != other -> fold() :: else fi;
		running[m] = IS_IN_ORDER(m)
	   };
	   if
	   :: atomic { running[m] ->
			assert(effect <= m && (m != other || effect == m)); effect = m + 1; running[m] = 0; finish() }
	   :: atomic { running[m] && faults < 2 -> faults++; running[m] = 0 }
	   :: atomic { running[m] && m == 0 && other != 1 -> failed[m] = 1; running[m] = 0 }
	   :: !running[m]
	   fi
	od
}

active proctype Operator() {
	byte k;
end:	if
	:: atomic { parked[N - 1] && !running[N - 1] ->
		parked[N - 1] = 0; discarded = N - 1;
		for (k : 0 .. N - 2) { replaced_by[k] = (replaced_by[k] == N - 1 -> NONE : replaced_by[k]) } }
	:: skip
	fi
}

active proctype World() {
	timeout -> assert(effect == (discarded == NONE -> N : N - 1))
}
