/* SPDX-License-Identifier: MIT */
/* Two workers take the messages of one group, while further ones are parked: sql/functions/scheduling/groups.sql.
 * No more than one runs at a time, and no message is left without a turn.  Each atomic step is one statement.
 *
 * Switches (-D):
 *   BUG_*         a mistake that must be found
 */
#define MESSAGES 3
byte waiting, leases, lost, turns, done, running, kills;
bit locked;

active proctype Parker() {
	byte n;
	do
	:: atomic { n < MESSAGES -> n++; waiting++; turns++ }      /* The trigger shares the commit. */
	:: else -> break
	od
}

active [2] proctype Worker() {
	byte seen; bit takes, has_more;
end:	do
#ifdef BUG_NOLOCK
	:: turns > 0 ->
#else
	:: atomic { turns > 0 && !locked -> locked = 1 };
#endif
	   seen = turns;                                            /* begin_turns deletes what it sees. */
	   takes = waiting > 0 && leases == 0;                      /* lock_due_of_groups */
	   has_more = waiting > takes && leases == 0;               /* end_turns, without its polling */
#ifdef BUG_LATE_DELETE
	   seen = turns;
#endif
	   atomic {
		takes = takes && waiting > 0;                       /* The row has a lock of its own. */
		turns = (turns > seen -> turns - seen : 0) + (has_more || takes);
		waiting = waiting - takes; leases = leases + takes; locked = 0
	   };
	   if
	   :: takes ->
		atomic { running++; assert(running == 1) };
		if
#ifdef BUG_NOWAKE
		:: atomic { running--; leases--; done++ }
#else
		:: atomic { running--; leases--; done++; turns++ }
#endif
		:: atomic { kills < 2 -> kills++; lost++ }          /* The call outlasts its worker. */
		fi
	   :: else
	   fi
	od
}

active proctype World() {
	do
	:: atomic { lost > 0 -> lost--; running--; leases--; waiting++; turns++ }
	:: timeout -> assert(done == MESSAGES); break
	od
}
