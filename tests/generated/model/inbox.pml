/* SPDX-License-Identifier: MIT */
/* One key and the messages published under it: claim, park, retry, and what operators do meanwhile.  Two
 * daemons with one worker each, RabbitMQ and PostgreSQL.
 *
 * cst, redel    each delivery: where it is, whether it is marked redelivered
 * mk, eff       the inbox row (0, or content + 1), and how often the work of each content was committed
 * row, att, tok the parked message of each content: state, attempts, token
 * lk            the key's lock; a session whose client died may hold it for a while
 *
 * Switches (-D):
 *   MAXF=n       so many faults                       OPS=n  so many actions of operators (retry, discard)
 *   FPD          the second delivery has other content; THIRD=0 or 1: a third one, with the content of that one
 *   CORRECTED    content 0 always fails, content 1 never does by itself: it must take effect without an operator
 *   KILLER       some attempts take the whole daemon down, any number of times; QUORUM: the broker counts deliveries
 *   LOSTSESSION  the server ends sessions for reasons of its own       BREAKOUT  a COMMIT of the handler gets through
 *   RULES        the rules of the protocol, which are:
 *     RULE_TOKEN   a retry, and what is said of it, counts only under the token that it was taken with
 *     RULE_TAKE    a retry is taken under the key's lock, and rows that need no run are ended there
 *     RULE_DISC    a redelivered copy leaves a discarded message alone
 *     RULE_FRESH   a copy that was sent again makes the parked row wait; it does not run itself
 *     RULE_DOUBT   in doubt a copy was sent again
 *     RULE_BUSY    a retry that finds its key busy gives its attempt back
 *     RULE_LOST    so does one whose session the server ended
 *   RULE_CLASSIC  redelivered deliveries are counted before they run (suspects.pml has the rest of that rule)
 *   RULE_BROKEN   a message whose handler committed by itself is parked even though there is an inbox row
 *   BUG_*         a mistake that must be found
 * A busy key blocks until its lock is free, instead of being asked for again and again, so every cycle among
 * the states is a real livelock: -DNP finds them without progress labels.
 */
#ifndef MAXF
#define MAXF 2
#endif
#ifndef OPS
#define OPS 0
#endif
#ifndef LIMIT
#define LIMIT 2
#endif
#ifdef RULES
#define RULE_TOKEN
#define RULE_TAKE
#define RULE_DISC
#define RULE_FRESH
#define RULE_DOUBT
#define RULE_BUSY
#define RULE_LOST
#endif
#ifdef FPD
#define FP(x) (x)
#else
#define FP(x) 0
#endif
#ifdef THIRD
#undef FP
#define FP(x) ((x) == 2 -> THIRD : (x))
#define NC 3
#else
#define NC 2
#endif
#ifdef CORRECTED
#define MAYWORK(x) ((x) == 1)
#define MAYFAIL(x) ((x) == 0)
#else
#define MAYWORK(x) 1
#define MAYFAIL(x) 1
#endif
/* copy: */
#define NOTPUB 0
#define READY  1
#define H(d)   (2+(d))
#define GONE   4
/* row: */
#define NONE 0
#define WAITING 1
#define FAILED 2
#define MISM 3
#define DISC 4
/* lock: 0 free, d+1 live session, ZL lingering dead session */
#define ZL 3
#define RB 1
#define CP 2

byte cst[NC]; bit redel[NC]; byte dc[NC];
byte mk; byte eff[2];
byte row[2]; byte att[2]; byte tok[2]; bit leased[2]; byte own[2];
byte lk; byte lkrow;
byte zk; byte zop; byte zf; byte zs; byte za; bit zj;
byte nf; byte bad[2]; byte nops;
bit valid[2]; bit disc[2];
bit fin[2]; /* failed for good: only an operator or a fresh copy may wake it */
bit prom[NC]; /* a copy that somebody sent again was granted a fresh budget, not yet honoured */
#ifdef CHECK_FRESH
bit hd[NC];   /* this copy has been handled: what it finds may be its own */
#endif
#ifdef RULE_CLASSIC
byte sus[2];  /* committed counter of (consumer, key, fingerprint): redelivered copies that were about to run */
bit cl[NC];   /* this delivery has been counted: once, however often it runs */
#ifdef BUG_KEYCOUNT
#define S(x) 0   /* counted for the key, whatever the content */
#else
#define S(x) x
#endif
#define CLEARED(x) sus[S(x)] = 0
#define KILLED(x) (att[x] > LIMIT)   /* parked because nobody lived to say how its runs ended */
#define NEWLIFE(c) cl[c] = 0
#ifdef BUG_COUNTRUNS
#define ONCE 0   /* each run is counted, also those that outages ended */
#else
#define ONCE 1
#endif
#else
#define CLEARED(x) skip
#define KILLED(x) 0
#define NEWLIFE(c) skip
#endif
bit brk[2];   /* an own COMMIT of the handler got through (BREAKOUT) */

#ifdef RULE_BROKEN
#define BROKENHERE (brk[f] && ps == FAILED)
#else
#define BROKENHERE 0
#endif
#define SATBAD bad[f] = (bad[f] < LIMIT -> bad[f]+1 : bad[f])
#if defined(RULE_FRESH) || defined(BUG_NOLOOK) || defined(BUG_LOOKFIRST)
#define SEESFAILED 0
#else
#define SEESFAILED 1     /* the claim saw the failed row: the work's transaction deletes it */
#endif
#define FAULT (nf < MAXF)
#ifdef RULE_TAKE
#define TAKEFREE (lk == 0)
#else
#define TAKEFREE 1
#endif

inline unlock() { lk = 0; lkrow = 0 }
inline sane(x) {
	assert(eff[x] <= 1);                                   /* G1 */
	assert(!(row[x] == FAILED && mk == x+1) || brk[x])    /* never effect and failed */
}
/* commit of the work */
inline do_work(x, isretry) {
	eff[x]++; mk = x+1; CLEARED(x);
	assert(!disc[x]);                                      /* nothing happens behind a discard */
#ifdef CHECK_FINAL
	assert(!fin[x]);
#endif
	if
	:: row[x] != NONE && (isretry || (row[x] == FAILED && SEESFAILED)) ->
		row[x] = NONE;
		att[x] = 0; leased[x] = 0; own[x] = 0
	:: else
	fi;
	sane(x)
}
inline do_park(x, s, a0) {
	row[x] = s; att[x] = a0; leased[x] = 0; own[x] = 0; CLEARED(x);
	if :: s == FAILED -> fin[x] = 1; assert(bad[x] + nf >= LIMIT) :: else fi;  /* failed only after as many real failures or kills */
	sane(x)
}
#if defined(RULE_DOUBT) && !defined(BUG_REDELIVERED)
#define SENTAGAIN (!redel[c] || !KILLED(f))   /* in doubt it counts as sent again, but for one that took down the daemon */
#else
#define SENTAGAIN (!redel[c])
#endif
/* the parked message waits again, with all its attempts */
inline wake(x) { fin[x] = 0; disc[x] = 0; row[x] = WAITING; att[x] = 0; leased[x] = 0; own[x] = 0; tok[x] = (tok[x]+1) % 8 }
inline linger(kind) { lk = ZL; zk = kind }

/* one committed UPDATE; with RULE_TAKE under the key's try-lock, ending rows whose attempts are used up or whose work committed */
inline take(x) {
	f = x; job = 1;
	if
#ifdef RULE_TAKE
	:: mk == f+1 -> row[f] = NONE; goto IDLE
	:: mk != f+1 && mk != 0 -> do_park(f, MISM, att[f]); goto IDLE
	:: mk == 0 && att[f] >= LIMIT -> do_park(f, FAILED, LIMIT+1); goto IDLE
	:: mk == 0 && att[f] < LIMIT ->
#else
	:: 1 ->
#endif
#ifndef BUG_NOCOUNT
		if :: att[f] < LIMIT+1 -> att[f]++ :: else fi;
		a = att[f];
#else
		a = att[f]+1;    /* attempts would be written by the work's transaction */
#endif
		leased[f] = 1; own[f] = d+1; tok[f] = (tok[f]+1) % 8; t = tok[f]
	fi
}

proctype Daemon(byte d) {
	byte c, f, t, a, ps; bit job;
#ifdef BUG_LOOKFIRST
	byte snap;
#endif
IDLE:
	atomic { c = 0; f = 0; t = 0; a = 0; ps = 0; job = 0; }
end_idle:
	if
	:: atomic { cst[0] == H(d) -> c = 0; f = FP(0); a = 1; valid[d] = 1; goto CLAIM }
	:: atomic { cst[1] == H(d) -> c = 1; f = FP(1); a = 1; valid[d] = 1; goto CLAIM }
#ifdef THIRD
	:: atomic { cst[2] == H(d) -> c = 2; f = FP(2); a = 1; valid[d] = 1; goto CLAIM }
#endif
	:: atomic { row[0] == WAITING && !leased[0] && lkrow != 1 && TAKEFREE -> take(0) }
#ifdef FPD
	:: atomic { row[1] == WAITING && !leased[1] && lkrow != 2 && TAKEFREE -> take(1) }
#endif
	:: atomic { FAULT && (cst[0] == H(d) || cst[1] == H(d)) -> nf++; goto KILLD }
	fi;
CLAIM:
#ifdef BUG_LOOKFIRST
	snap = row[f];
#endif
	if
	:: atomic { lk == 0 ->
		lk = d+1;
#ifdef BUG_LOOKFIRST
#define ROW snap
#else
#define ROW row[f]
#endif
		if
		:: job == 0 ->
			if
			:: mk == f+1 -> CLEARED(f); unlock(); goto ACK
			:: mk != 0 && mk != f+1 ->
#ifdef RULE_FRESH
				if
				:: row[f] == NONE
				:: (row[f] == FAILED && SENTAGAIN) || (row[f] == DISC && !redel[c]) ->
					wake(f); unlock(); goto ACK              /* when it is taken it turns out a mismatch */
				:: else -> unlock(); goto ACK
				fi;
#endif
				unlock(); ps = MISM; goto PARK
			:: mk == 0 ->
#ifndef BUG_NOLOOK
				if
				:: ROW == WAITING || ROW == MISM -> unlock(); goto ACK
				:: ROW == FAILED && !SENTAGAIN ->
#ifdef CHECK_FRESH
					if :: !hd[c] -> prom[c] = 1 :: else fi;
#endif
					unlock(); goto ACK
				:: ROW == FAILED && SENTAGAIN ->
#ifdef RULE_FRESH
					wake(f); unlock(); goto ACK
#else
					fin[f] = 0; prom[c] = 1
#endif
				:: ROW == DISC ->
#ifdef RULE_DISC
					if
					:: redel[c] -> unlock(); goto ACK
					:: else -> wake(f); unlock(); goto ACK
					fi
#else
					if :: !redel[c] -> disc[f] = 0 :: else fi
#endif
				:: ROW == NONE ->
#ifdef BUG_OTHERFP
					if :: row[1-f] != NONE && row[1-f] != DISC -> unlock(); ps = MISM; goto PARK :: else fi;   /* a parked row decides */
#endif
#ifdef QUORUM
					if :: dc[c] >= 2 -> unlock(); ps = WAITING; a = 0; goto PARK :: else fi;
#endif
#ifdef RULE_CLASSIC
					if
					:: redel[c] && !cl[c] && sus[S(f)] >= LIMIT -> unlock(); a = LIMIT+1; ps = FAILED; goto PARK
					:: redel[c] && !cl[c] && sus[S(f)] < LIMIT -> sus[S(f)]++; cl[c] = ONCE
					:: else
					fi;
#endif
					skip
				fi
#else
				skip
#endif
			fi
		:: else -> /* retry */
#ifdef RULE_TOKEN
			if :: row[f] != WAITING || tok[f] != t -> unlock(); goto IDLE :: else fi;
			lkrow = f+1;
#endif
			if
			:: mk == f+1 -> row[f] = NONE; unlock(); goto IDLE
			:: mk != 0 && mk != f+1 -> unlock(); ps = MISM; goto PARK
			:: else
			fi
		fi }
#ifdef RULE_BUSY
	/* a retry that finds its key busy (another content runs) gives its attempt back */
	:: atomic { job == 1 && lk != 0 ->
		if :: row[f] == WAITING && tok[f] == t -> leased[f] = 0; own[f] = 0; if :: att[f] > 0 -> att[f]-- :: else fi :: else fi; goto IDLE }
#endif
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
HANDLE:
#ifdef CHECK_FRESH
	if :: job == 0 -> hd[c] = 1 :: else fi;
#endif
	if
	:: MAYWORK(f) -> goto GATE
	:: atomic { MAYFAIL(f) -> SATBAD; unlock(); ps = (a >= LIMIT -> FAILED : WAITING) } goto PARK             /* retry */
	:: atomic { MAYFAIL(f) -> bad[f] = LIMIT; unlock(); ps = FAILED } goto PARK                                 /* reject; own COMMIT caught by the guard */
	:: atomic { MAYFAIL(f) -> SATBAD; linger(RB); ps = (a >= LIMIT -> FAILED : WAITING) } goto PARK           /* crash, hang: survivor parks */
#ifdef LOSTSESSION
	/* the server lost the session for a reason of its own, and answers a probe afterwards (57P02: another backend crashed); no limit on how often */
	:: atomic { linger(RB);
#ifdef RULE_LOST
		if :: job == 1 -> if :: row[f] == WAITING && tok[f] == t -> leased[f] = 0; own[f] = 0; if :: att[f] > 0 -> att[f]-- :: else fi :: else fi :: else fi } goto IDLE
#else
		ps = (a >= LIMIT -> FAILED : WAITING) } goto PARK
#endif
#endif
	:: atomic { FAULT -> nf++; linger(RB); ps = (a >= LIMIT -> FAILED : WAITING) } goto PARK      /* worker killed by somebody */
	:: atomic { FAULT -> nf++; linger(RB);                                                        /* outage: attempt given back */
		if
		:: job == 0 -> goto IDLE
		:: else ->
#ifdef RULE_TOKEN
			if :: row[f] == WAITING && tok[f] == t -> leased[f] = 0; own[f] = 0; if :: att[f] > 0 -> att[f]-- :: else fi :: else fi;
#else
			leased[f] = 0; own[f] = 0; if :: att[f] > 0 -> att[f]-- :: else fi;
#endif
			goto IDLE
		fi }
	:: atomic { FAULT -> nf++; goto KILLD }
#ifdef KILLER
	:: atomic { MAYFAIL(f) -> SATBAD; goto KILLD }
#endif
#ifdef BREAKOUT
	/* an own COMMIT that the guard did not stop: inbox row and part of the work are committed */
	:: atomic { brk[f] = 1; bad[f] = LIMIT; do_work(f, job); unlock(); ps = FAILED } goto PARK
#endif
	fi;
GATE:
#ifdef BUG_ACKFIRST
	if :: job == 0 && valid[d] && cst[c] == H(d) -> assert(mk == f+1 || row[f] != NONE); cst[c] = GONE :: else fi;
#endif
	if
	:: atomic { do_work(f, job); if :: job == 0 -> prom[c] = 0 :: else fi; unlock() }
	:: atomic { FAULT -> nf++; zop = 1; zf = f; zj = job; linger(CP); goto CLAIM }                /* session lost with COMMIT under way: claim again */
	:: atomic { FAULT -> nf++; zop = 1; zf = f; zj = job; linger(CP); ps = (a >= LIMIT -> FAILED : WAITING) } goto PARK  /* worker killed there */
	:: atomic { FAULT -> nf++; zop = 1; zf = f; zj = job; linger(CP); goto KILLD }
	fi;
	if :: job == 1 -> goto IDLE :: else -> goto ACK fi;
PARK:
#ifdef BUG_PARKNOCLAIM
	goto PCOMMIT;
#endif
	if
	:: atomic { lk == 0 -> lk = d+1;
#ifdef RULE_TOKEN
		if :: job == 1 && (row[f] != WAITING || tok[f] != t) && !BROKENHERE -> unlock(); goto IDLE :: else fi;
		lkrow = f+1;
#endif
		if
#ifdef RULE_BROKEN
		:: mk == f+1 && brk[f] && ps == FAILED -> goto PCOMMIT
		:: mk == f+1 && !(brk[f] && ps == FAILED) ->
#else
		:: mk == f+1 ->
#endif
			if :: job == 1 -> row[f] = NONE :: else fi;
			unlock();
			if :: job == 1 -> goto IDLE :: else -> goto ACK fi
		:: mk != 0 && mk != f+1 -> ps = MISM
		:: else
		fi;
#ifdef BUG_OTHERFP
		if :: job == 0 && row[f] == NONE && row[1-f] != NONE && row[1-f] != DISC -> ps = MISM :: else fi;
#endif
#ifdef RULE_FRESH
		if
		:: job == 0 && row[f] != NONE -> CLEARED(f); unlock(); goto ACK   /* the row that is there stands */
		:: else
		fi;
#endif
		if
		:: job == 0 && (row[f] == WAITING || row[f] == MISM) -> unlock(); goto ACK
		:: job == 0 && (row[f] == FAILED || row[f] == DISC) && redel[c] -> unlock(); goto ACK
		:: job == 0 && (row[f] == FAILED || row[f] == DISC) && !redel[c] && ps == FAILED -> prom[c] = 0; unlock(); goto ACK
		:: job == 0 && row[f] == DISC && !redel[c] && ps != FAILED -> disc[f] = 0
		:: job == 0 && row[f] == FAILED && !redel[c] && ps != FAILED -> fin[f] = 0
		:: else
		fi }
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
PCOMMIT:
	if
	:: atomic { do_park(f, ps, a); if :: job == 0 -> prom[c] = 0 :: else fi;
#ifdef BUG_PARKNOCLAIM
		if :: lk == d+1 -> unlock() :: else fi
#else
		unlock()
#endif
		}
	:: atomic { FAULT && lk == d+1 -> nf++; zop = 2; zf = f; zs = ps; za = a; zj = job; linger(CP); goto PARK }   /* worker killed */
	:: atomic { FAULT && lk == d+1 -> nf++; zop = 2; zf = f; zs = ps; za = a; zj = job; linger(CP) }; goto LOST   /* answer lost */
	:: atomic { FAULT && lk == d+1 -> nf++; zop = 2; zf = f; zs = ps; za = a; zj = job; linger(CP); goto KILLD }
	fi;
	if :: job == 1 -> goto IDLE :: else -> goto ACK fi;
LOST:	/* a delivery is offered again, and its claim tells; a retry gets its attempt back, if the row is still the same */
	if
	:: atomic { job == 0 -> goto IDLE }
	:: atomic { job == 1 && !(lk == ZL && lkrow == f+1) ->
		if :: row[f] == WAITING && tok[f] == t -> leased[f] = 0; own[f] = 0; if :: att[f] > 0 -> att[f]-- :: else fi :: else fi; goto IDLE }
	fi;
ACK:
	if
	:: atomic { valid[d] && cst[c] == H(d) ->
		assert(mk == f+1 || row[f] != NONE);               /* G2 */
		cst[c] = GONE; goto IDLE }
	:: atomic { !(valid[d] && cst[c] == H(d)) -> goto IDLE }   /* outcome for an older connection is dropped */
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
KILLD:  /* consumer or whole daemon dies; the broker takes the deliveries back, the server keeps the session for a while */
	atomic {
		if :: cst[0] == H(d) -> cst[0] = READY; redel[0] = 1; NEWLIFE(0); if :: dc[0] < 2 -> dc[0]++ :: else fi :: else fi;
		if :: cst[1] == H(d) -> cst[1] = READY; redel[1] = 1; NEWLIFE(1); if :: dc[1] < 2 -> dc[1]++ :: else fi :: else fi;
#ifdef THIRD
		if :: cst[2] == H(d) -> cst[2] = READY; redel[2] = 1; NEWLIFE(2); if :: dc[2] < 2 -> dc[2]++ :: else fi :: else fi;
#endif
		if :: lk == d+1 -> linger(RB) :: else fi;
		if :: own[0] == d+1 -> own[0] = 0 :: else fi;
		if :: own[1] == d+1 -> own[1] = 0 :: else fi;
		goto IDLE
	}
}

proctype Broker() {
end_b:	do
	:: atomic { cst[0] == READY -> if :: cst[0] = H(0) :: cst[0] = H(1) fi }
	:: atomic { cst[1] == READY -> if :: cst[1] = H(0) :: cst[1] = H(1) fi }
	:: atomic { cst[1] == NOTPUB -> cst[1] = READY }
#ifdef THIRD
	:: atomic { cst[2] == READY -> if :: cst[2] = H(0) :: cst[2] = H(1) fi }
	:: atomic { cst[2] == NOTPUB && cst[1] != NOTPUB -> cst[2] = READY }
#define HAS2(d) (cst[2] == H(d))
#define BACK2(d) if :: cst[2] == H(d) -> cst[2] = READY; redel[2] = 1; NEWLIFE(2) :: else fi
#else
#define HAS2(d) 0
#define BACK2(d) skip
#endif
	:: atomic { FAULT && (cst[0] == H(0) || cst[1] == H(0) || HAS2(0)) -> nf++; valid[0] = 0; BACK2(0);      /* connection lost, worker goes on */
		if :: cst[0] == H(0) -> cst[0] = READY; redel[0] = 1; NEWLIFE(0) :: else fi;
		if :: cst[1] == H(0) -> cst[1] = READY; redel[1] = 1; NEWLIFE(1) :: else fi }
	:: atomic { FAULT && (cst[0] == H(1) || cst[1] == H(1) || HAS2(1)) -> nf++; valid[1] = 0; BACK2(1);
		if :: cst[0] == H(1) -> cst[0] = READY; redel[0] = 1; NEWLIFE(0) :: else fi;
		if :: cst[1] == H(1) -> cst[1] = READY; redel[1] = 1; NEWLIFE(1) :: else fi }
	od
}

/* server notices a dead session; leases run out */
#ifdef RULE_TOKEN
#define LINGERS(x) (lk == ZL && lkrow == (x)+1)
#else
#define LINGERS(x) (lk == ZL)
#endif
proctype Time() {
end_t:	do
	:: atomic { lk == ZL && zk == RB -> zk = 0; unlock() }
	:: atomic { lk == ZL && zk == CP ->
		if
		:: skip                                             /* COMMIT never arrived */
		:: zop == 1 -> do_work(zf, zj)
		:: zop == 2 -> do_park(zf, zs, za)
		fi;
		zk = 0; zop = 0; zf = 0; zs = 0; za = 0; zj = 0; unlock() }
	:: atomic { row[0] == WAITING && leased[0] && (own[0] == 0 || LINGERS(0)) -> leased[0] = 0 }
	:: atomic { row[0] == WAITING && leased[0] && own[0] != 0 && !LINGERS(0) && FAULT -> nf++; leased[0] = 0 }   /* owner suspended */
#ifndef RULE_BUSY
	:: atomic { row[0] == WAITING && leased[0] && own[0] != 0 && lk != 0 && lk != ZL && lk != own[0] -> leased[0] = 0 }   /* it waited for its key too long */
#endif
#ifdef FPD
#ifndef RULE_BUSY
	:: atomic { row[1] == WAITING && leased[1] && own[1] != 0 && lk != 0 && lk != ZL && lk != own[1] -> leased[1] = 0 }
#endif
	:: atomic { row[1] == WAITING && leased[1] && (own[1] == 0 || LINGERS(1)) -> leased[1] = 0 }
	:: atomic { row[1] == WAITING && leased[1] && own[1] != 0 && !LINGERS(1) && FAULT -> nf++; leased[1] = 0 }
#endif
	od
}

inline op(x) {
	if
	:: row[x] == FAILED -> row[x] = WAITING; fin[x] = 0; att[x] = 0; leased[x] = 0; own[x] = 0; tok[x] = (tok[x]+1) % 8; nops++
	:: row[x] != NONE && row[x] != DISC -> row[x] = DISC; fin[x] = 0; leased[x] = 0; own[x] = 0; disc[x] = 1; nops++
	fi
}
proctype Operator() {
end_o:	do
	:: atomic { nops < OPS && row[0] != NONE && row[0] != DISC && lkrow != 1 -> op(0) }
#ifdef FPD
	:: atomic { nops < OPS && row[1] != NONE && row[1] != DISC && lkrow != 2 -> op(1) }
#endif
	:: atomic { nops < OPS -> nops = OPS }
	od
}

#define ACCOUNTED(f) (mk == (f)+1 || row[f] == FAILED || row[f] == MISM || row[f] == WAITING || row[f] == DISC)
proctype Quiet() {
	timeout ->
	d_step {
		assert(cst[0] == GONE && cst[1] == GONE);
#ifdef THIRD
		assert(cst[2] == GONE);
#endif
#ifdef RULE_CLASSIC
		assert(sus[0] == 0 && sus[1] == 0);                    /* no counter is left behind */
#endif
		assert(lk == 0);
		assert(ACCOUNTED(FP(0)) && ACCOUNTED(FP(1)));          /* G3 */
		assert(row[0] != WAITING && row[1] != WAITING);        /* no due row left */
		assert(eff[0] + eff[1] <= 1);
#ifdef FPD
		/* G4: reuse of the key is told to somebody; a mismatch only beside an effect */
		assert(row[0] != NONE || row[1] != NONE);
		assert(mk != 0 || (row[0] != MISM && row[1] != MISM));
#endif
#ifdef CORRECTED
		assert(eff[1] == 1 || disc[1] || nf >= LIMIT);         /* no operator is needed */
#endif
#ifdef CHECK_FRESH
		assert(!prom[0] && !prom[1] && !prom[NC-1])
#endif
#ifdef BREAKOUT
		assert(!brk[FP(0)] || row[FP(0)] != NONE)              /* G4: an operator hears of it */
#endif
	}
}

init {
	atomic {
		cst[0] = READY;
		run Daemon(0); run Daemon(1); run Broker(); run Time(); run Quiet();
#if OPS > 0
		run Operator();
#endif
	}
}
