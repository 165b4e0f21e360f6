/* SPDX-License-Identifier: MIT */
/* The function lock_order_key, for one key.  Three transactions take it, each once or twice.  At any time one may have
 * many locks, or forget that, as after RESET ALL.  No two hold the key at once, and none waits for ever.
 *
 * `advisory` and `row` are 0, or the number of the transaction that has them.  `shared` has a bit for each transaction
 * that says that it takes rows.
 *
 * Switches (-D):
 *   BUG_*    a mistake that must be found
 */
byte advisory, row, shared, holder;
#define ME (_pid + 1)
#define BIT (1 << _pid)
#define FREE(lock) (lock == 0 || lock == ME)

active [3] proctype Transaction() {
	byte calls; bool has_many, is_usual, had;
	do
	:: calls < 2 ->
		calls++;
		if :: has_many = true :: has_many = false fi;
#ifndef BUG_UNANNOUNCED
		if :: has_many -> shared = shared | BIT :: else fi;
#endif
#ifdef BUG_NOWAIT
		if :: has_many -> goto ROW :: else fi;
#endif
		atomic { FREE(advisory) -> had = advisory == ME; advisory = ME }
		/* The try also fails while another transaction tries. */
		if
		:: !has_many && (shared & ~BIT) == 0 -> is_usual = true
		:: is_usual = false
		fi;
		if :: is_usual -> goto HELD :: else fi;
#ifdef BUG_KEEPLOCK
		if :: !had && has_many -> advisory = 0 :: else fi;
#else
		if :: !had -> advisory = 0 :: else fi;
#endif
ROW:		skip;
#ifndef BUG_FORGETFUL
		if :: holder == ME -> goto HELD :: else fi;             /* the last message of the key is ours */
#endif
		atomic { FREE(row) -> row = ME }
#ifndef BUG_ROWONLY
		if :: !has_many -> atomic { FREE(advisory) -> advisory = ME } :: else fi;
#endif
HELD:		atomic { assert(FREE(holder)); holder = ME }
	:: calls > 0 -> break
	od;
	atomic {
		if :: advisory == ME -> advisory = 0 :: else fi;
		if :: row == ME -> row = 0 :: else fi;
		shared = shared & ~BIT; holder = 0
	}
}
