/* SPDX-License-Identifier: MIT */
/* A batch of two keys in one transaction, run by one daemon while another one competes.  Delivery tags belong to
 * their connection.  Deliveries: 0 of key 0, 1 of key 1, 2 a copy of that.  What happens to one message of a batch
 * must not harm the other.
 *
 * Switches (-D):
 *   MAXF=n     so many faults
 *   RAWBATCH   a handler's own COMMIT gets past the guard in a batch: why such handlers run one message at a time
 *   BUG_*      a mistake that must be found
 */
#ifndef MAXF
#define MAXF 2
#endif
#define LIMIT 2
#define NOTPUB 0
#define READY 1
#define HELD(d) (2+(d))
#define GONE 4
#define ZL 3
byte cst[3]; byte tag[3]; byte ntag[2]; bit redel[3]; byte epoch[2];
bit mk[2]; byte eff[2]; bit row[2]; byte att[2]; bit failed[2];
byte lk[2];                  /* 0 free, d+1, ZL */
byte zn; bit zm[2]; bit zcp; /* lingering session: locks, work in it, COMMIT sent? */
byte zl;                     /* bit mask of keys it locks */
byte nf;
bit guilty[2];               /* a handler failure or a fault met this key while it ran alone */
#define KEY(c) ((c) == 0 -> 0 : 1)
#define FAULT (nf < MAXF)
#define OKACK(c) (mk[KEY(c)] || row[KEY(c)])

inline effect(k) { eff[k]++; mk[k] = 1; assert(eff[k] <= 1); assert(!failed[k]) }
/* consumer settles: by (epoch, tag) */
inline settle(c0, t0, e0) {
	if
	:: e0 == epoch[d] && cst[c0] == HELD(d) && tag[c0] == t0 -> assert(OKACK(c0)); cst[c0] = GONE
#ifdef BUG_STALETAG
	:: e0 != epoch[d] ->                      /* the old number used on the new channel */
		if
		:: cst[0] == HELD(d) && tag[0] == t0 -> assert(OKACK(0)); cst[0] = GONE
		:: !(cst[0] == HELD(d) && tag[0] == t0) && cst[1] == HELD(d) && tag[1] == t0 -> assert(OKACK(1)); cst[1] = GONE
		:: !(cst[0] == HELD(d) && tag[0] == t0) && !(cst[1] == HELD(d) && tag[1] == t0) && cst[2] == HELD(d) && tag[2] == t0 -> assert(OKACK(2)); cst[2] = GONE
		:: else
		fi
#endif
	:: else
	fi
}
inline drop_conn(d0) {
	if :: cst[0] == HELD(d0) -> cst[0] = READY; redel[0] = 1; tag[0] = 0 :: else fi;
	if :: cst[1] == HELD(d0) -> cst[1] = READY; redel[1] = 1; tag[1] = 0 :: else fi;
	if :: cst[2] == HELD(d0) -> cst[2] = READY; redel[2] = 1; tag[2] = 0 :: else fi;
	ntag[d0] = 0; epoch[d0] = 1 - epoch[d0]
}
/* dead session keeps the locks it has; work in it commits only if COMMIT was sent.  One lingering session at a time. */
inline die_session(sent) {
	if
	:: zl == 0 ->
		zcp = sent; zm[0] = w[0]; zm[1] = w[1];
		if :: lk[0] == d+1 -> lk[0] = ZL; zl = zl | 1 :: else fi;
		if :: lk[1] == d+1 -> lk[1] = ZL; zl = zl | 2 :: else fi
	:: else ->
		if :: lk[0] == d+1 -> lk[0] = 0 :: else fi;
		if :: lk[1] == d+1 -> lk[1] = 0 :: else fi
	fi;
	w[0] = 0; w[1] = 0
}
inline free() {
	if :: lk[0] == d+1 -> lk[0] = 0 :: else fi;
	if :: lk[1] == d+1 -> lk[1] = 0 :: else fi;
	w[0] = 0; w[1] = 0
}

proctype Daemon(byte d) {
	byte b[2]; byte t[2]; byte n; byte e; byte i; bit w[2]; bit claimed[2]; bit done[2]; byte c; byte alone; byte j;
IDLE:	atomic { n = 0; i = 0; claimed[0] = 0; claimed[1] = 0; done[0] = 0; done[1] = 0; b[0] = 0; b[1] = 0; t[0] = 0; t[1] = 0; c = 0; e = 0; j = 0 }
end_i:	if
	:: atomic { ((cst[0] == HELD(d) && lk[0] == 0) || ((cst[1] == HELD(d) || cst[2] == HELD(d)) && lk[1] == 0)) ->
		/* up to two keys; the further copy of a key waits */
		e = epoch[d];
		if :: cst[0] == HELD(d) && lk[0] == 0 -> b[n] = 0; t[n] = tag[0]; n++ :: cst[0] != HELD(d) || lk[0] != 0 fi;
		if
		:: alone && n == 1
		:: !(alone && n == 1) && cst[1] == HELD(d) && lk[1] == 0 -> b[n] = 1; t[n] = tag[1]; n++
		:: !(alone && n == 1) && cst[2] == HELD(d) && lk[1] == 0 -> b[n] = 2; t[n] = tag[2]; n++
		:: !(alone && n == 1) && !(cst[1] == HELD(d) && lk[1] == 0) && !(cst[2] == HELD(d) && lk[1] == 0)
		fi;
		assert(n > 0);
		/* CLAIM both: locks, inbox rows, look-up */
		do
		:: j < n ->
			lk[KEY(b[j])] = d+1;
			claimed[j] = (!mk[KEY(b[j])] && !row[KEY(b[j])]);
			j++
		:: else -> break
		od; j = 0 }
	fi;
RUN:	/* handle each new message */
	do
	:: i < n && !claimed[i] -> i++                                   /* duplicate */
	:: i < n && claimed[i] ->
		if
		:: atomic { w[KEY(b[i])] = 1; done[i] = 1; i++ }
		:: atomic { n == 1 -> guilty[KEY(b[i])] = 1; free() } goto PARK          /* failed alone: costs an attempt */
		:: atomic { n == 1 -> guilty[KEY(b[i])] = 1; die_session(0) } goto PARK  /* crashed alone */
		:: atomic { n == 2 -> free();
#ifdef BUG_BLAMEBATCH
			b[0] = b[i]; goto PARK
#else
			alone = 1; goto IDLE                             /* again, one by one */
#endif
			}
		:: atomic { n == 2 -> die_session(0); alone = 1; goto IDLE }
		:: atomic { n == 2 && i == 1 ->                          /* batch.time is over */
#ifndef BUG_KEEPCLAIM
			claimed[1] = 0; if :: lk[KEY(b[1])] == d+1 -> skip :: else fi;
			n = 1; goto GATE
#else
			goto GATE
#endif
			}
#ifdef RAWBATCH
		:: atomic { n == 2 && i == 0 ->                          /* own COMMIT: all inbox rows of the batch go with it */
			w[KEY(b[0])] = 1; effect(KEY(b[0])); if :: claimed[1] -> mk[KEY(b[1])] = 1 :: else fi; goto BROKEN }
#endif
		:: atomic { FAULT -> nf++; if :: n == 1 -> guilty[KEY(b[0])] = 1 :: else fi; goto KILLD }
		fi
	:: i >= n -> break
	od;
GATE:
	if
	:: atomic {
		if :: w[0] -> effect(0) :: else fi;
		if :: w[1] -> effect(1) :: else fi;
#ifdef BUG_KEEPCLAIM
		if :: n == 2 && claimed[1] && !done[1] -> mk[KEY(b[1])] = 1; n = 1 :: else fi;
#endif
		free() }
	:: atomic { FAULT -> nf++; die_session(1); goto IDLE }           /* answer lost: only a new claim tells */
	:: atomic { FAULT -> nf++; die_session(1); goto KILLD }
	fi;
	alone = 0;
ACK:	/* contiguous prefix with multiple */
#ifdef BUG_PREFIX
	atomic {  /* everything up to the highest tag of the batch */
		c = 0;
		do
		:: c < 3 ->
			if
			:: e == epoch[d] && cst[c] == HELD(d) && (tag[c] <= t[0] || (n == 2 && tag[c] <= t[1])) -> assert(OKACK(c)); cst[c] = GONE
			:: else
			fi; c++
		:: else -> break
		od; goto IDLE }
#endif
	if
	:: atomic { settle(b[0], t[0], e) }
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
	if
	:: n < 2 -> goto IDLE
	:: n == 2 -> atomic { settle(b[1], t[1], e); goto IDLE }
	fi;
PARK:	if
	:: atomic { lk[KEY(b[0])] == 0 ->
		if
		:: mk[KEY(b[0])] || row[KEY(b[0])]
		:: else -> assert(guilty[KEY(b[0])]); row[KEY(b[0])] = 1; failed[KEY(b[0])] = 1; assert(!mk[KEY(b[0])])
		fi }
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
	n = 1; alone = 0; goto ACK;
#ifdef RAWBATCH
BROKEN:	/* the inbox row of the message that was not handled is removed */
	if
#ifndef RULE_RAW
	:: atomic { if :: claimed[1] -> mk[KEY(b[1])] = 0 :: else fi; free(); n = 1; goto ACK }
	:: atomic { FAULT -> nf++; goto KILLD }
#else
	:: atomic { if :: claimed[1] -> mk[KEY(b[1])] = 0 :: else fi; free(); n = 1; goto ACK }
#endif
	fi;
#endif
KILLD:	atomic { die_session(0); drop_conn(d); alone = 0; goto IDLE }
}

proctype Broker() {
	byte x;
end_b:	do
	:: atomic { cst[2] == NOTPUB -> cst[2] = READY }
	:: atomic { cst[0] == READY -> if :: x = 0 :: x = 1 fi; cst[0] = HELD(x); ntag[x]++; tag[0] = ntag[x]; x = 0 }
	:: atomic { cst[1] == READY -> if :: x = 0 :: x = 1 fi; cst[1] = HELD(x); ntag[x]++; tag[1] = ntag[x]; x = 0 }
	:: atomic { cst[2] == READY -> if :: x = 0 :: x = 1 fi; cst[2] = HELD(x); ntag[x]++; tag[2] = ntag[x]; x = 0 }
	:: atomic { FAULT && (cst[0] == HELD(0) || cst[1] == HELD(0) || cst[2] == HELD(0)) -> nf++; drop_conn(0) }
	:: atomic { FAULT && (cst[0] == HELD(1) || cst[1] == HELD(1) || cst[2] == HELD(1)) -> nf++; drop_conn(1) }
	od
}
proctype Server() {
end_s:	do
	:: atomic { zl != 0 ->
		if
		:: zcp -> if :: zm[0] -> effect(0) :: else fi; if :: zm[1] -> effect(1) :: else fi
		:: skip
		fi;
		if :: zl & 1 -> lk[0] = 0 :: else fi;
		if :: zl & 2 -> lk[1] = 0 :: else fi;
		zl = 0; zcp = 0; zm[0] = 0; zm[1] = 0 }
	od
}
proctype Quiet() {
	timeout -> d_step {
		assert(cst[0] == GONE && cst[1] == GONE && cst[2] == GONE && lk[0] == 0 && lk[1] == 0);
		assert(eff[0] == 1 || row[0]);
		assert(eff[1] == 1 || row[1]) }
}
init { atomic { cst[0] = READY; cst[1] = READY; run Daemon(0); run Daemon(1); run Broker(); run Server(); run Quiet() } }
