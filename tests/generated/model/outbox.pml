/* SPDX-License-Identifier: MIT */
/* The outbox: a row written in the work's transaction, published mandatory and confirmed, and deleted when the confirm
 * came without a return.  The id is part of the row, so that a second copy is known to whoever receives it.  Two daemons,
 * each with a consumer that commits the work and a publisher; one publisher at a time has the lease, and goes on with it
 * after its own death.  The exchange may lack a route for a while.
 *
 * The work is committed without a wait for the disk.  Everybody sees it then, and a crash of the server takes it back;
 * a flush makes safe whatever was committed before, by whomever.  It comes before the ack and before anything is published.
 *
 * Switches (-D):
 *   MAXF=n   so many faults
 *   BUG_*    a mistake that must be found
 */
#ifndef MAXF
#define MAXF 3
#endif
#define FAULT (nf < MAXF)
#define READY 1
#define H(d) (2+(d))
#define GONE 4
byte cst; bit mk; bit out; bit outever;
bit dmk; bit dout; /* mk and out on the disk */
bit same[2];       /* a consumer's session is the one in which it committed */
byte lease;        /* 0: nobody's; d+1 */
byte arrived;      /* copies that reached a queue, saturating */
byte seen[3];      /* per id; id 0 is that of the row */
bit route; byte nf; bit valid[2];
bit tried;         /* and returned: the next attempt comes after a while */
inline arrive(id) { if :: arrived < 3 -> arrived++ :: else fi; if :: seen[id] < 3 -> seen[id]++ :: else fi }
inline flush() { dmk = mk; dout = out }
#ifdef BUG_ANSWERFIRST
#define FLUSH_WORK skip
#else
#define FLUSH_WORK flush()
#endif
#ifdef BUG_TRUSTDUPLICATE
#define FLUSH_KNOWN skip
#else
#define FLUSH_KNOWN flush()
#endif
#ifdef BUG_TAKEUNSAFE
#define FLUSH_TAKEN skip
#else
#define FLUSH_TAKEN flush()
#endif
#ifdef BUG_OTHERSESSION
#define LOST 0
#else
#define LOST (!same[d])
#endif
proctype Consumer(byte d) {
end_i:	if
	:: atomic { cst == H(d) -> valid[d] = 1 }
	:: atomic { FAULT && cst == H(d) -> nf++; goto KILLD }
	fi;
#ifdef BUG_BEFORECOMMIT
	if :: atomic { !mk -> arrive(0) } :: else fi;
#endif
	if
	:: atomic { mk -> FLUSH_KNOWN; goto ACK }                       /* a duplicate */
	:: atomic { !mk -> mk = 1; out = 1; outever = 1; same[d] = 1 }
	:: atomic { !mk && FAULT -> nf++; goto KILLD }
	:: atomic { !mk && FAULT -> nf++; mk = 1; out = 1; outever = 1; goto KILLD }
	fi;
	if
	:: atomic { LOST -> goto end_i }                                /* claimed again */
	:: atomic { !LOST -> FLUSH_WORK }
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
ACK:	if
	:: atomic { valid[d] && cst == H(d) -> assert(dmk); cst = GONE }
	:: atomic { !(valid[d] && cst == H(d)) }
	:: atomic { FAULT -> nf++; goto KILLD }
	fi;
	goto end_i;
KILLD:	atomic { if :: cst == H(d) -> cst = READY :: else fi; goto end_i }
}
proctype Publisher(byte d) {
	bit returned; byte id;
end_p:	atomic { out && (route || !tried) && (lease == 0 || lease == d+1) -> lease = d+1; returned = 0; id = 0; FLUSH_TAKEN }
#ifdef BUG_RANDOMID
	id = d+1;
#endif
	/* publish, then return?, confirm */
	if
	:: atomic { route -> arrive(id) }
	:: atomic { !route -> returned = 1 }
	:: atomic { FAULT -> nf++; goto end_p }                        /* it or its connection dies: nothing sent */
	:: atomic { FAULT && route -> nf++; arrive(id); goto end_p }   /* sent, confirm lost */
	fi;
#ifdef BUG_DELETEONSEND
	out = 0; goto end_p;
#endif
	/* record: whoever has the lease now, a confirmed message is published */
	if
#ifdef BUG_IGNORERETURN
	:: atomic { returned -> out = 0 }
#endif
	:: atomic { returned -> tried = 1 }                            /* stays, with back-off */
	:: atomic { !returned -> assert(arrived > 0); out = 0 }
	:: atomic { FAULT -> nf++; goto end_p }                        /* it or its session dies before the delete */
	fi;
	atomic { if :: lease == d+1 -> lease = 0 :: else fi; goto end_p }
}
proctype World() {
end_w:	do
	:: atomic { cst == READY -> if :: cst = H(0) :: cst = H(1) fi }
	:: atomic { FAULT && cst == H(0) -> nf++; valid[0] = 0; cst = READY }
	:: atomic { lease != 0 && FAULT -> nf++; lease = 0 }           /* over, though its owner lives */
	:: atomic { !route -> route = 1 }
	:: atomic { FAULT -> nf++; mk = dmk; out = dout; outever = dmk; same[0] = 0; same[1] = 0 }   /* the server crashes */
	od
}
#define KEPT ((!outever || out || arrived > 0) && (arrived == 0 || outever))
proctype Watch() { end_x: if :: atomic { !KEPT -> assert(0) } fi }
proctype Quiet() { timeout -> d_step {
	assert(cst == GONE); assert(mk); assert(!out); assert(arrived > 0);
	assert(seen[1] + seen[2] == 0 && seen[0] > 0) } }       /* a receiver that knows the id sees one */
init { atomic { cst = READY; if :: route = 0 :: route = 1 fi;
	run Consumer(0); run Consumer(1); run Publisher(0); run Publisher(1); run World(); run Watch(); run Quiet() } }
