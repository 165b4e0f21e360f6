/* SPDX-License-Identifier: MIT */
/* Keeps notes in two rings.  A writer reserves room by one atomic addition.  A note is valid if it
 * begins and ends with its own position, so a reader can begin anywhere, and passes over what a
 * killed writer or a power failure has left. */
#include "stats/witness.h"

#include "base/backoff.h"
#include "base/fd.h"
#include "base/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/mman.h>
#include <sys/stat.h>

#define FORMAT UINT64_C(0x696e627877697401)

enum {
	HEADER_BYTES = 4096,
	NOTE_MAX = 4080, /* With its last word, a note lies on two pages at most. */
	STEP_BYTES = 16384,
	WORD = sizeof(uint64_t),
};
static const size_t ring_bytes[NOTE_RINGS] = {4 << 20, 2 << 20};
#define FILE_BYTES (HEADER_BYTES + ring_bytes[RING_MESSAGES] + ring_bytes[RING_CALLS])

_Static_assert(sizeof(struct witness) <= HEADER_BYTES, "the header is too large");

/* ---- notes ----------------------------------------------------------------------------------- */

static size_t padded(size_t size)
{
	return (size + WORD - 1) / WORD * WORD;
}

static struct note *last_of(const struct notes *n)
{
	return (struct note *)(void *)(n->data.data + n->last);
}

static void append(struct notes *n, const void *note, size_t size)
{
	static const uint8_t zeros[WORD];
	buf_add(&n->data, zeros, padded(n->data.size) - n->data.size);
	n->last = n->data.size;
	buf_add(&n->data, note, size);
}

void notes_begin(struct notes *n, struct note note, const char *name)
{
	note.name_size = (uint8_t)strnlen(name, UINT8_MAX);
	note.size = (uint32_t)sizeof note + note.name_size;
	append(n, &note, sizeof note);
	buf_add(&n->data, name, note.name_size);
}

void notes_add_key(struct notes *n, struct bytes key)
{
	if (last_of(n)->size + 2 + key.size > NOTE_MAX) {
		char name[UINT8_MAX + 1] = "";
		memcpy(name, last_of(n) + 1, last_of(n)->name_size);
		notes_begin(n, *last_of(n), name);
	}
	buf_add_u16(&n->data, key.size);
	buf_add(&n->data, key.data, key.size);
	last_of(n)->size += (uint32_t)(2 + key.size);
}

const struct note *notes_next(const struct notes *n, size_t *at)
{
	if (*at >= n->data.size)
		return NULL;
	const struct note *note = (const void *)(n->data.data + *at);
	*at += padded(note->size);
	return note;
}

struct bytes note_name(const struct note *note)
{
	return bytes_of(note + 1, note->name_size);
}

struct bytes note_keys(const struct note *note)
{
	const size_t before = sizeof *note + note->name_size;
	return bytes_of((const uint8_t *)note + before, note->size - before);
}

/* ---- rings ----------------------------------------------------------------------------------- */

static uint8_t *byte_at(const struct witness *w, enum note_ring ring, uint64_t position)
{
	return (uint8_t *)UNCONST(w) + HEADER_BYTES +
		(ring == RING_CALLS ? ring_bytes[RING_MESSAGES] : 0) +
		(position & (ring_bytes[ring] - 1));
}

static _Atomic uint64_t *word_at(const struct witness *w, enum note_ring ring, uint64_t position)
{
	return (_Atomic uint64_t *)(void *)byte_at(w, ring, position);
}

static size_t before_wrap(enum note_ring ring, uint64_t position, size_t size)
{
	const size_t left = ring_bytes[ring] - (position & (ring_bytes[ring] - 1));
	return size < left ? size : left;
}

int64_t witness_keep(struct witness *w, struct notes *n)
{
	int64_t tick = 0;
	size_t at = 0;
	for (struct note *note; (note = UNCONST(notes_next(n, &at))) != NULL;) {
		const enum note_ring ring = note->kind >= NOTE_CALL ? RING_CALLS : RING_MESSAGES;
		const uint64_t position =
			atomic_fetch_add(&w->end[ring], padded(note->size) + WORD);
		const size_t size = note->size - WORD,
			     first = before_wrap(ring, position + WORD, size);
		tick = note->tick = witness_tick(w);
		memcpy(byte_at(w, ring, position + WORD), (uint8_t *)note + WORD, first);
		memcpy(byte_at(w, ring, 0), (uint8_t *)note + WORD + first, size - first);
		atomic_store_explicit(word_at(w, ring, position + padded(note->size)), ~position,
			memory_order_relaxed);
		atomic_store_explicit(word_at(w, ring, position), position, memory_order_release);
	}
	buf_clear(&n->data);
	return tick;
}

union any_note {
	struct note note;
	uint8_t bytes[NOTE_MAX];
};

static void copy_out(
	const struct witness *w, enum note_ring ring, uint64_t position, size_t size, uint8_t *to)
{
	const size_t first = before_wrap(ring, position, size);
	memcpy(to, byte_at(w, ring, position), first);
	memcpy(to + first, byte_at(w, ring, 0), size - first);
}

/* Copies the first valid note from *position on, and moves *position behind it. */
static bool read_note(const struct witness *w, enum note_ring ring, uint64_t *position,
	uint64_t end, union any_note *ret)
{
	for (uint64_t at = *position; at < end; at += WORD) {
		if (atomic_load(word_at(w, ring, at)) != at)
			continue;
		copy_out(w, ring, at, sizeof ret->note, ret->bytes);
		const size_t size = ret->note.size;
		if (size > NOTE_MAX || size < sizeof ret->note + ret->note.name_size)
			continue;
		copy_out(w, ring, at, size, ret->bytes);
		if (atomic_load(word_at(w, ring, at + padded(size))) == ~at &&
			atomic_load(&w->end[ring]) - at <= ring_bytes[ring]) {
			*position = at + padded(size) + WORD;
			return true;
		}
	}
	return false;
}

bool witness_read(const struct witness *w, enum note_ring ring, int64_t covered, struct notes *ret)
{
	const uint64_t end = atomic_load(&w->end[ring]);
	const bool has_wrapped = end - w->first > ring_bytes[ring];
	const uint64_t oldest = has_wrapped ? end - ring_bytes[ring] : w->first;
	union any_note found;
	uint64_t from = end;
	/* Writers run side by side, so ticks are not quite in order: this takes one more step. */
	int n_covered = 0;
	while (from > oldest && n_covered < 2) {
		uint64_t at = from = from - oldest > STEP_BYTES ? from - STEP_BYTES : oldest;
		n_covered += read_note(w, ring, &at, end, &found) && found.note.tick < covered;
	}
	while (read_note(w, ring, &from, end, &found))
		if (found.note.tick >= covered)
			append(ret, found.bytes, found.note.size);
	return !has_wrapped || n_covered != 0;
}

/* ---- lineages -------------------------------------------------------------------------------- */

struct acquaintance *witness_find(struct witness *w, int64_t lineage)
{
	for (struct acquaintance *a = w->known; a < w->known + WITNESS_ACQUAINTANCES; a++)
		if (a->id == lineage)
			return a;
	return NULL;
}

/* Processes that add the same lineage at once choose the same place. */
struct acquaintance *witness_meet(struct witness *w, int64_t lineage)
{
	struct acquaintance *oldest = witness_find(w, lineage);
	if (oldest != NULL)
		return oldest;
	oldest = w->known;
	for (struct acquaintance *a = w->known; a < w->known + WITNESS_ACQUAINTANCES; a++)
		oldest = a->contact_us < oldest->contact_us ? a : oldest;
	oldest->since = oldest->contact_us = oldest->noted = oldest->early = 0;
	oldest->id = lineage;
	return oldest;
}

/* ---- holes of journals ----------------------------------------------------------------------- */

static uint64_t hash_of(const char *text)
{
	uint8_t hash[HASH_SIZE];
	uint64_t first;
	hash_sha256(bytes_str(text), hash);
	memcpy(&first, hash, sizeof first);
	return first | 1;
}

struct hole *witness_find_hole(struct witness *w, const char *journal)
{
	const uint64_t hash = hash_of(journal);
	for (struct hole *h = w->holes; h < w->holes + WITNESS_HOLES; h++)
		if (h->journal == hash)
			return h;
	return NULL;
}

struct hole *witness_begin_hole(struct witness *w, const char *journal, uint64_t since_us)
{
	const uint64_t hash = hash_of(journal);
	for (struct hole *h = w->holes; h < w->holes + WITNESS_HOLES; h++)
		if (atomic_compare_exchange_strong(&h->journal, &(uint64_t){0}, hash)) {
			h->since_us = since_us;
			return h;
		}
	return NULL;
}

void witness_end_hole(struct hole *hole)
{
	hole->journal = 0;
}

/* ---- the file -------------------------------------------------------------------------------- */

/* A clone of a virtual machine has its files, but has not worked in the original's database. */
static uint64_t this_machine(void)
{
	AUTO(buf) struct buf id = {0};
	struct err ignored;
	uint8_t hash[HASH_SIZE];
	uint64_t machine;
	(void)!fd_read_file("/etc/machine-id", 64, &id, &ignored);
	hash_sha256_parts((const struct bytes[]){bytes_str("inboxd"), buf_bytes(&id)}, 2, hash);
	memcpy(&machine, hash, sizeof machine);
	return machine;
}

bool witness_change_id(struct witness *w, int64_t former)
{
	return atomic_compare_exchange_strong(
		&w->daemon, &former, (int64_t)(random_u64() >> 1 | 1));
}

static void begin_anew(struct witness *w)
{
	memset(w, 0, sizeof *w);
	(void)witness_change_id(w, 0);
	w->tick = 1;
	w->first = (random_u64() >> 34 | 1) << 32;
	for (size_t ring = 0; ring < NOTE_RINGS; ring++)
		w->end[ring] = w->first;
	w->machine = this_machine();
	w->format = FORMAT;
}

static struct witness *map(int fd, int flags)
{
	void *p = mmap(NULL, FILE_BYTES, PROT_READ | PROT_WRITE, flags, fd, 0);
	if (p == MAP_FAILED)
		return NULL;
	/* Reading ahead would load rings that are not used. */
	(void)madvise(p, FILE_BYTES, MADV_RANDOM);
	return p;
}

static bool is_sound(const struct witness *w)
{
	return w->format == FORMAT && w->machine == this_machine() && w->tick > 0 &&
		(w->first | w->end[RING_MESSAGES] | w->end[RING_CALLS]) % WORD == 0;
}

static void note_boot(struct witness *w)
{
	AUTO(buf) struct buf id = {0};
	struct err ignored;
	if (fd_read_file("/proc/sys/kernel/random/boot_id", 64, &id, &ignored) != RC_OK ||
		id.size < sizeof w->boot)
		return;
	if (w->boot[0] != '\0' && memcmp(w->boot, id.data, sizeof w->boot) != 0 &&
		!w->seen.has_ended)
		w->may_lack_notes = true;
	memcpy(w->boot, id.data, sizeof w->boot);
}

/* A copy of the file still knows of commits, but does not show that its daemon is the original's.
 */
static void note_home(struct witness *w, int fd)
{
	char host[HOST_NAME_MAX + 1] = "";
	struct stat file = {0};
	(void)gethostname(host, sizeof host - 1);
	(void)fstat(fd, &file);
	AUTO(free) char *home = xasprintf("%s %ju", host, (uintmax_t)file.st_ino);
	for (size_t i = 0; w->home != 0 && w->home != hash_of(home) && i < WITNESS_ACQUAINTANCES;
		i++)
		w->known[i].contact_us = 0;
	w->home = hash_of(home);
}

enum rc witness_open(const char *directory, const char *database, int *ret_fd, struct err *err)
{
	AUTO(free) char *path =
		xasprintf("%s/witness.%s", directory != NULL ? directory : "", database);
	AUTO(fd) int fd = directory != NULL
		? open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)
		: memfd_create("inboxd-witness", MFD_CLOEXEC);
	/* This kind of lock ends with the supervisor, even if one of its processes lives on. */
	if (fd >= 0 && fcntl(fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0 &&
		(errno == EACCES || errno == EAGAIN))
		return err_set(err, RC_FATAL, "%s belongs to an inboxd that is running", path);
	/* On a full disk, a write to the map would kill the process. */
	const int failed = fd < 0 ? errno : posix_fallocate(fd, 0, (off_t)FILE_BYTES);
	struct witness *w = failed == 0 ? map(fd, MAP_SHARED) : NULL;
	if (w == NULL)
		return err_set(err, RC_FATAL, "cannot write %s: %s", path,
			strerror(failed != 0 ? failed : errno));
	if (!is_sound(w))
		begin_anew(w);
	/* After a power failure, the database may know ticks that the file has lost. */
	w->tick += (int64_t)(random_u32() | UINT32_C(1) << 31);
	note_boot(w);
	note_home(w, fd);
	w->peers = 0;
	memset(&w->seen, 0, sizeof w->seen);
	witness_unmap(w);
	*ret_fd = TAKE_FD(fd);
	return RC_OK;
}

struct witness *witness_map(int fd)
{
	struct stat st;
	struct witness *w =
		fstat(fd, &st) == 0 && st.st_size >= (off_t)FILE_BYTES ? map(fd, MAP_SHARED) : NULL;
	if (w != NULL && w->format == FORMAT)
		return w;
	witness_unmap(w);
	w = map(-1, MAP_PRIVATE | MAP_ANONYMOUS);
	if (w == NULL)
		abort(); /* as xmalloc does */
	begin_anew(w);
	return w;
}

void witness_unmap(struct witness *w)
{
	if (w != NULL)
		(void)munmap(w, FILE_BYTES);
}
