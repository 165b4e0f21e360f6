/* SPDX-License-Identifier: MIT */
/* A message that takes down the whole daemon each time it runs must be found, though nobody survives who could
 * count, and others must not be blamed for it.  In the code: src/worker/features/redelivered.c, src/inbox/start.c.
 *
 * A classic queue, which says only "redelivered"; four messages (THREE: three); two workers for each daemon; batches
 * of two.  n[m] is a committed counter: how often the message was about to run when everything died.  It decides how
 * a redelivered message runs:
 *   0: in normal batches   1: alone in its worker   2 and more: alone in the whole daemon   LIMIT: parked as failed
 * A run may end without a result while its daemon lives on.  Its count is taken back, or, if its worker died, stays
 * and is not counted again in this life of the daemon.
 * Switches (-D):
 *   MAXF=n       the daemon dies for a reason of its own, or loses its connection      MAXS=n  orderly stops
 *   MAXR=n       runs that end without a result         MAXW=n  workers that die
 *   KILLERS=mask messages that take down the daemon
 *   BOUND=n      the highest count that an innocent message may reach
 *   ND=2         two daemons on one queue; a killer takes down the one that runs it
 *   TOGETHER     two consumers of one daemon, each with a queue of its own (messages 0, 1 and 2, 3): a killer takes down both
 *   ROWS         the ack of a parked message may be lost, and the copy finds the row; message 3 is a retry that is due
 *   NOMIDDLE     1 and more: alone in the whole daemon at once (right too, but slower)
 *   RULES        the rules of the protocol, which are:
 *     RULE_FIT     a message is counted only if it runs at once, in the way that its count asks for
 *     RULE_DUP     the counter goes also with the outcome "duplicate"
 *     RULE_DAEMON  alone means alone in the daemon, not only in its consumer
 *   BUG_*        a mistake that must be found
 */
#ifndef MAXF
#define MAXF 0
#endif
#ifndef MAXS
#define MAXS 0
#endif
#ifndef MAXR
#define MAXR 0
#endif
#ifndef MAXW
#define MAXW 0
#endif
#ifndef ND
#define ND 1
#endif
#ifndef LIMIT
#define LIMIT 3
#endif
#ifndef KILLERS
#define KILLERS 1
#endif
#ifndef BOUND
#define BOUND 99
#endif
#ifdef TOGETHER
#undef ND
#define ND 2
#endif
#ifdef RULES
#define RULE_FIT
#define RULE_DUP
#define RULE_DAEMON
#endif
#define NM 4
#define READY 0
#define H(d) (1+(d))
#define GONE 3
#define BIT(m) (1<<(m))
#define KILLER(m) (KILLERS & BIT(m))
#define FAULT (nf < MAXF)

byte st[NM]; bit redel[NM]; byte n[NM];
bit cnt[NM];            /* counted in this life of its daemon, waits for its kind of run */
bit eff[NM]; bit parked[NM];
byte bt[4]; byte ct[4]; /* of worker w (daemon w/2): its batch, and whom of it this life has counted */
bit acking[4]; bit valid[4]; bit ex[2];
byte nf; byte ns; byte nr; byte nw;

#define INHAND(m) ((bt[0]|bt[1]|bt[2]|bt[3]) & BIT(m))
#ifdef ROWS
/* the ack of a parked message may be lost: the copy comes again and finds the row */
#define NONE 0
#define WAITING 1
#define FAILED 2
byte row[NM]; bit settled[NM];
#define OURS(m) ((st[m] == H(d) && row[m] == NONE) || row[m] == WAITING)
#else
#define OURS(m) (st[m] == H(d))
#endif
#define FREE(m) (OURS(m) && !INHAND(m))                                      /* a key that runs elsewhere is busy: neither counted nor run */
#define BEFORE(m) (n[m] - cnt[m])                                            /* deaths that met it, this life apart */
#if defined(TOGETHER) && defined(RULE_DAEMON)
#define STILL (bt[0] == 0 && bt[1] == 0 && bt[2] == 0 && bt[3] == 0)
#define OPEN (!ex[0] && !ex[1])
#else
#define STILL (bt[2*d] == 0 && bt[2*d+1] == 0)
#define OPEN (!ex[d])
#endif
#ifdef NOMIDDLE
#define WORKERALONE(m) 0
#define DAEMONALONE(m) (BEFORE(m) >= 1)
#elif defined(BUG_NEVERALONE)
#define WORKERALONE(m) (BEFORE(m) >= 1)
#define DAEMONALONE(m) 0
#else
#define WORKERALONE(m) (BEFORE(m) == 1)
#define DAEMONALONE(m) (BEFORE(m) >= 2)
#endif

inline count(m) {
	if
	:: redel[m] && !cnt[m] -> n[m]++; ct[w] = ct[w] | BIT(m); assert(KILLER(m) || n[m] <= BOUND)
	:: redel[m] && cnt[m] -> cnt[m] = 0; ct[w] = ct[w] | BIT(m)
	:: else
	fi
}
inline begin(m) {
#ifndef BUG_COUNTLATE
	count(m);
#endif
	bt[w] = bt[w] | BIT(m)
}
#ifdef RULE_FIT
#define INBATCH(m) (FREE(m) && (!redel[m] || BEFORE(m) == 0))
#define join(m) begin(m)
#else
/* one write for all of the batch; the answer says who has to wait for another kind of run */
#define INBATCH(m) (FREE(m) && !cnt[m] && BEFORE(m) < LIMIT)
inline join(m) {
	if
	:: redel[m] && n[m] > 0 -> n[m]++; cnt[m] = 1; assert(KILLER(m) || n[m] <= BOUND)
	:: else -> begin(m)
	fi
}
#endif
#ifdef RULE_FIT
#define WAITS(m) (redel[m])
#else
#define WAITS(m) (redel[m] && cnt[m])
#endif

#ifdef ROWS
inline back(m) { st[m] = READY; redel[m] = 1; cnt[m] = 0; settled[m] = 0 }
#else
inline back(m) { st[m] = READY; redel[m] = 1; cnt[m] = 0 }
#endif
inline die(x) {
	if :: st[0] == H(x) -> back(0) :: else fi;
	if :: st[1] == H(x) -> back(1) :: else fi;
	if :: st[2] == H(x) -> back(2) :: else fi;
	if :: st[3] == H(x) -> back(3) :: else fi;
	bt[2*x] = 0; bt[2*x+1] = 0; ct[2*x] = 0; ct[2*x+1] = 0; acking[2*x] = 0; acking[2*x+1] = 0; valid[2*x] = 0; valid[2*x+1] = 0; ex[x] = 0
}
inline death() {
#ifdef TOGETHER
	die(0); die(1)
#else
	die(d)
#endif
}
inline commit(m) {
	if
	:: (bt[w] & BIT(m)) ->
#ifndef RULE_DUP
		if :: !eff[m] -> n[m] = 0 :: else fi;
#else
		n[m] = 0;
#endif
#ifdef ROWS
		row[m] = NONE;
#endif
		cnt[m] = 0; eff[m] = 1
	:: else
	fi
}
inline ack(m) { if :: (bt[w] & BIT(m)) && valid[w] -> assert(eff[m]); st[m] = GONE :: else fi }
inline park(m) {
	if
	:: eff[m]                                   /* its work did commit: a duplicate */
	:: else -> assert(KILLER(m)); parked[m] = 1   /* no innocent message */
	fi;
	n[m] = 0; cnt[m] = 0;
#ifdef ROWS
	row[m] = FAILED; if :: st[m] == H(d) -> settled[m] = 1 :: else fi
#else
	st[m] = GONE
#endif
}
#ifdef ROWS
inline find(m) {
	if
#ifdef BUG_REVIVE
	:: row[m] == FAILED -> row[m] = WAITING; parked[m] = 0; n[m] = 0     /* in doubt it was sent again */
#endif
	:: else
	fi;
	settled[m] = 1
}
#define FINDS(m) (st[m] == H(d) && !settled[m] && row[m] != NONE && !INHAND(m))
#endif
#define again(m) if :: (ct[w] & BIT(m)) && st[m] == H(d) -> cnt[m] = 1 :: else fi
inline untake(m) { if :: (ct[w] & BIT(m)) && n[m] > 0 -> n[m]-- :: else fi }
inline unwait(m) { if :: st[m] == H(d) && cnt[m] -> n[m]--; cnt[m] = 0 :: else fi }

proctype Worker(byte w) {
	byte d = w / 2;
end_w:	do
	:: atomic { bt[w] == 0 && OPEN && (INBATCH(0) || INBATCH(1) || INBATCH(2) || INBATCH(3)) ->
		valid[w] = 1;
		if :: INBATCH(0) -> join(0) :: INBATCH(1) -> join(1) :: INBATCH(2) -> join(2) :: INBATCH(3) -> join(3) fi;
		if :: INBATCH(0) -> join(0) :: INBATCH(1) -> join(1) :: INBATCH(2) -> join(2) :: INBATCH(3) -> join(3) :: skip fi }
	:: atomic { bt[w] == 0 && OPEN && FREE(0) && WAITS(0) && WORKERALONE(0) && BEFORE(0) < LIMIT -> valid[w] = 1; begin(0) }
	:: atomic { bt[w] == 0 && OPEN && FREE(1) && WAITS(1) && WORKERALONE(1) && BEFORE(1) < LIMIT -> valid[w] = 1; begin(1) }
	:: atomic { bt[w] == 0 && OPEN && FREE(2) && WAITS(2) && WORKERALONE(2) && BEFORE(2) < LIMIT -> valid[w] = 1; begin(2) }
	:: atomic { bt[w] == 0 && OPEN && FREE(3) && WAITS(3) && WORKERALONE(3) && BEFORE(3) < LIMIT -> valid[w] = 1; begin(3) }
	:: atomic { STILL && OPEN && FREE(0) && WAITS(0) && DAEMONALONE(0) && BEFORE(0) < LIMIT -> valid[w] = 1; ex[d] = 1; begin(0) }
	:: atomic { STILL && OPEN && FREE(1) && WAITS(1) && DAEMONALONE(1) && BEFORE(1) < LIMIT -> valid[w] = 1; ex[d] = 1; begin(1) }
	:: atomic { STILL && OPEN && FREE(2) && WAITS(2) && DAEMONALONE(2) && BEFORE(2) < LIMIT -> valid[w] = 1; ex[d] = 1; begin(2) }
	:: atomic { STILL && OPEN && FREE(3) && WAITS(3) && DAEMONALONE(3) && BEFORE(3) < LIMIT -> valid[w] = 1; ex[d] = 1; begin(3) }
	/* parked under the key's lock, after a look for its inbox row */
	:: atomic { FREE(0) && BEFORE(0) >= LIMIT -> park(0) }
	:: atomic { FREE(1) && BEFORE(1) >= LIMIT -> park(1) }
	:: atomic { FREE(2) && BEFORE(2) >= LIMIT -> park(2) }
	:: atomic { FREE(3) && BEFORE(3) >= LIMIT -> park(3) }
#ifdef ROWS
	:: atomic { FINDS(0) -> find(0) }
	:: atomic { FINDS(1) -> find(1) }
	:: atomic { st[0] == H(d) && settled[0] -> settled[0] = 0; st[0] = GONE }
	:: atomic { st[1] == H(d) && settled[1] -> settled[1] = 0; st[1] = GONE }
#endif
	/* the batch: with a killer in it the daemon dies, after whatever the other worker did meanwhile */
	:: atomic { bt[w] != 0 && !acking[w] && (bt[w] & KILLERS) -> death() }
	:: atomic { bt[w] != 0 && !acking[w] && !(bt[w] & KILLERS) -> commit(0); commit(1); commit(2); commit(3); acking[w] = 1; ct[w] = 0 }
#if MAXR > 0
	:: atomic { bt[w] != 0 && !acking[w] && !(bt[w] & KILLERS) && nr < MAXR -> nr++;
#ifndef BUG_KEEPCOUNT
		untake(0); untake(1); untake(2); untake(3);
#endif
		bt[w] = 0; ct[w] = 0; valid[w] = 0; if :: STILL -> ex[d] = 0 :: else fi }
#endif
#if MAXW > 0
	:: atomic { bt[w] != 0 && !acking[w] && valid[w] && nw < MAXW -> nw++;
		again(0); again(1); again(2); again(3);
		bt[w] = 0; ct[w] = 0; valid[w] = 0; if :: STILL -> ex[d] = 0 :: else fi }
#endif
	:: atomic { acking[w] -> ack(0); ack(1); ack(2); ack(3); bt[w] = 0; ct[w] = 0; acking[w] = 0; valid[w] = 0; if :: STILL -> ex[d] = 0 :: else fi }
	od
}
proctype World() {
	byte d; byte w;
end_b:	do
#ifdef TOGETHER
	:: atomic { st[0] == READY -> st[0] = H(0) }
	:: atomic { st[1] == READY -> st[1] = H(0) }
	:: atomic { st[2] == READY -> st[2] = H(1) }
	:: atomic { st[3] == READY -> st[3] = H(1) }
#else
	:: atomic { st[0] == READY -> if :: st[0] = H(0) :: ND == 2 -> st[0] = H(1) fi }
	:: atomic { st[1] == READY -> if :: st[1] = H(0) :: ND == 2 -> st[1] = H(1) fi }
	:: atomic { st[2] == READY -> if :: st[2] = H(0) :: ND == 2 -> st[2] = H(1) fi }
	:: atomic { st[3] == READY -> if :: st[3] = H(0) :: ND == 2 -> st[3] = H(1) fi }
#endif
#if MAXF > 0
	:: atomic { FAULT -> nf++; if :: d = 0 :: ND == 2 -> d = 1 fi; death(); d = 0 }
	:: atomic { FAULT -> nf++; if :: d = 0 :: ND == 2 -> d = 1 fi;          /* connection lost, workers go on, their tags are void */
		unwait(0); unwait(1); unwait(2); unwait(3);
		if :: st[0] == H(d) -> back(0) :: else fi;
		if :: st[1] == H(d) -> back(1) :: else fi;
		if :: st[2] == H(d) -> back(2) :: else fi;
		if :: st[3] == H(d) -> back(3) :: else fi;
		valid[2*d] = 0; valid[2*d+1] = 0; d = 0 }
#endif
#if MAXS > 0
	:: atomic { ns < MAXS -> ns++; if :: d = 0 :: ND == 2 -> d = 1 fi;      /* orderly stop: work rolled back, its count taken back */
#ifndef BUG_NOTAKEBACK
		w = 2*d; untake(0); untake(1); untake(2); untake(3);
		w = 2*d+1; untake(0); untake(1); untake(2); untake(3); w = 0;
		unwait(0); unwait(1); unwait(2); unwait(3);
#endif
		die(d); d = 0 }
#endif
	od
}
#define ENDED(m) (st[m] == GONE && n[m] == 0 && (KILLER(m) -> parked[m] && !eff[m] : eff[m] && !parked[m]))
proctype Quiet() { timeout -> assert(ENDED(0) && ENDED(1) && ENDED(2) && ENDED(3)) }
init { atomic {
#ifdef THREE
	st[3] = GONE; eff[3] = 1;
#endif
#ifdef ROWS
	st[3] = GONE; row[3] = WAITING; redel[3] = 1;                                /* a retry that is due: counted and run like the others */
#endif
	run Worker(0); run Worker(1);
#if ND == 2
	run Worker(2); run Worker(3);
#endif
	run World(); run Quiet() } }
