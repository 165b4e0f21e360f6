/* SPDX-License-Identifier: MIT */
/* The witness file is what a daemon remembers of one database, in memory that its processes share.
 * It outlives the daemon, and needs no flush: after a power failure, the daemon counts as one that
 * has vanished.  Any process may be killed at any instant, so nothing here takes a lock. */
#ifndef INBOXD_STATS_WITNESS_H
#define INBOXD_STATS_WITNESS_H

#include "base/buf.h"
#include "base/err.h"

#include <stdatomic.h>

/* The numbers are stored, and sql/functions/lineage/gaps.sql explains them. */
enum note_kind {
	NOTE_FAILED, /* The last attempt of a parked message has failed. */
	NOTE_DONE,
	NOTE_STORED,
	NOTE_PUBLISHED,
	/* The following kinds have a ring of their own, so that a backlog does not displace them.
	 */
	NOTE_CALL,
	NOTE_TRACE,
	NOTE_STARTED,
	NOTE_FINISHED,
	NOTE_ACTION,
	NOTE_PEER,
};
/* With this proof, the keys of a NOTE_DONE were found in the inbox, so their commits are older. */
enum { NOTE_IS_OLD = -1 };
enum note_ring { RING_MESSAGES, RING_CALLS, NOTE_RINGS };

/* A note describes one commit.  The consumer's name and the keys follow it.  Times are those of the
 * server, in microseconds since 2000. */
struct note {
	uint64_t position; /* Says where the note stands in its ring, once it is complete. */
	int64_t tick;      /* Orders the notes.  It is taken after the commit. */
	int64_t lineage, since, incarnation; /* These identify the database. */
	int64_t proof; /* Names a row of the table witness, or is 0 or NOTE_IS_OLD. */
	int64_t at_us;
	uint32_t lease_ms;
	int32_t consumer;
	uint32_t size; /* Includes name and keys, but no padding. */
	uint8_t kind, name_size;
};

/* Holds notes one after the other. */
struct notes {
	struct buf data;
	size_t last; /* Says where the last note begins. */
};

static inline void auto_notes(struct notes *n)
{
	buf_done(&n->data);
}

/* Begins a note, whose position, tick and sizes are ignored. */
void notes_begin(struct notes *n, struct note note, const char *name);
/* Adds a key to the last note.  An empty key stands for a message without one. */
void notes_add_key(struct notes *n, struct bytes key);
/* Returns the note at *at and moves *at behind it, or returns NULL at the end. */
const struct note *notes_next(const struct notes *n, size_t *at);
struct bytes note_name(const struct note *note);
/* Returns the keys, each behind its size in two bytes. */
struct bytes note_keys(const struct note *note);

/* A daemon has worked in this lineage. */
struct acquaintance {
	_Atomic int64_t id, since;  /* These are the columns of the table lineage. */
	_Atomic int64_t contact_us; /* It is 0 if the file was copied since. */
	_Atomic int64_t noted;      /* Holds the tick of the last note. */
	_Atomic int64_t early; /* Holds the last tick at which a message ran before its time. */
};

/* The processes share what one of them has seen.  Each start of the daemon clears this. */
struct sightings {
	_Atomic int64_t incarnation; /* The next three members belong to this incarnation. */
	_Atomic int64_t writable_us; /* The server's settings of this time allowed writes. */
	_Atomic int64_t trace;
	_Atomic int64_t action; /* Holds the last id of the table action that was noted. */
	_Atomic uint64_t watched_ms;
	_Atomic uint64_t sessions;
	_Atomic uint64_t alarms;     /* Counts the times that a process has had to leave. */
	_Atomic uint64_t logged;     /* Identifies the state of the gap that was logged last. */
	_Atomic uint32_t first_host; /* Logins skip so many hosts of the conninfo at first. */
	_Atomic bool may_have_gap;   /* The database has a gap, or reports are missing. */
	_Atomic bool has_ended;      /* The daemon is stopping, and only janitors are left. */
	_Atomic bool has_had_gap;    /* It may still have the keys of a gap. */
	_Atomic bool is_recovering;  /* inboxctl recover gives messages their turns. */
};

/* A consumer has acknowledged messages that its journal may lack. */
struct hole {
	_Atomic uint64_t journal;  /* Holds a hash of its name, or 0 if the place is free. */
	_Atomic uint64_t since_us; /* Holds a Unix time. */
};

enum { WITNESS_ACQUAINTANCES = 16, WITNESS_HOLES = 192 };

/* The rings follow this header. */
struct witness {
	uint64_t format, machine;
	_Atomic int64_t daemon; /* This random id stays, unless a copy of the file has it, too. */
	_Atomic int64_t tick;
	uint64_t first; /* Both rings begin at this random position. */
	_Atomic uint64_t end[NOTE_RINGS];
	struct acquaintance known[WITNESS_ACQUAINTANCES];
	struct sightings seen;
	struct hole holes[WITNESS_HOLES];
	char boot[8]; /* Holds the beginning of the kernel's boot id at the last start. */
	/* The host has gone down while the daemon ran, and the database is not told yet. */
	_Atomic bool may_lack_notes;
	uint64_t home;          /* Holds a hash of the host's name and the file's inode, or 0. */
	_Atomic uint64_t peers; /* Holds a hash of the other daemons that were noted last. */
};

/* Opens the file `witness.DATABASE` in a directory, or without a directory a memfd.  A file of
 * another format or machine begins anew.  Returns RC_FATAL if it cannot be written, or belongs to
 * another inboxd that is running. */
enum rc witness_open(
	const char *directory, const char *database, int *ret_fd, struct err *err) MUST_CHECK;
/* Maps what witness_open has opened.  Any other descriptor gives a private, empty witness. */
struct witness *witness_map(int fd);
void witness_unmap(struct witness *w);

/* Gives the daemon another id.  Returns false if another process has just done that. */
bool witness_change_id(struct witness *w, int64_t former);

static inline int64_t witness_tick(struct witness *w)
{
	return atomic_fetch_add(&w->tick, 1);
}

/* Returns NULL if the daemon has not worked in this lineage. */
struct acquaintance *witness_find(struct witness *w, int64_t lineage);
/* Returns the same, but replaces the acquaintance with the oldest contact if necessary. */
struct acquaintance *witness_meet(struct witness *w, int64_t lineage);

/* Both return NULL if there is none, or no room.  Only one process writes a journal. */
struct hole *witness_find_hole(struct witness *w, const char *journal);
struct hole *witness_begin_hole(struct witness *w, const char *journal, uint64_t since_us);
void witness_end_hole(struct hole *hole);

/* Moves the notes into their rings, and returns the tick of the last one. */
int64_t witness_keep(struct witness *w, struct notes *n);
/* Appends the notes of a ring from tick `covered` on, oldest first.  Returns false if newer notes
 * have overwritten some of them. */
bool witness_read(const struct witness *w, enum note_ring ring, int64_t covered, struct notes *ret);

#endif
