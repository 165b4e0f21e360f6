/* SPDX-License-Identifier: MIT */
/* The shared map of counters. */
#include "stats/stats.h"

#include "base/backoff.h"
#include "base/fd.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>

/* NULL on error. */
static struct stats *map(int fd, int protection, struct err *err)
{
	void *p = mmap(NULL, sizeof(struct stats), protection, MAP_SHARED, fd, 0);
	if (p != MAP_FAILED) {
		(void)madvise(p, sizeof(struct stats), MADV_RANDOM); /* Most of it is never used. */
		return p;
	}
	(void)err_set(err, RC_FATAL, "shared counters: %s", strerror(errno));
	return NULL;
}

enum rc stats_create(const char *directory, int *ret_fd, struct stats **ret, struct err *err)
{
	AUTO(free) char *path =
		directory != NULL ? xasprintf("%s/stats", directory) : xstrdup("shared counters");
	AUTO(fd) int fd = directory != NULL
		? open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0640)
		: memfd_create("inboxd-stats", MFD_CLOEXEC);
	if (fd < 0)
		return err_set(err, RC_FATAL, "cannot write %s: %s", path, strerror(errno));
	/* The lock ends with the last of the processes that share the descriptor. */
	if (directory != NULL && flock(fd, LOCK_EX | LOCK_NB) != 0)
		return err_set(err, RC_FATAL, "%s belongs to an inboxd that is running", path);
	(void)fchmod(fd, 0640); /* for monitoring in our group, whatever the umask is */
	const bool is_zero = fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
				     sizeof(struct stats)) == 0;
	/* Without space on the disk the first write to the map would kill us, so reserve it now. */
	int failed = ftruncate(fd, sizeof(struct stats)) != 0 ? errno : 0;
	if (failed == 0)
		failed = posix_fallocate(fd, 0, sizeof(struct stats));
	if (failed != 0)
		return err_set(err, RC_FATAL, "shared counters: %s", strerror(failed));
	struct stats *s = map(fd, PROT_READ | PROT_WRITE, err);
	if (s == NULL)
		return RC_FATAL;
	/* Only now: a file cut to nothing would kill the processes that have it mapped. */
	if (!is_zero)
		memset(s, 0, sizeof *s);
	s->magic = STATS_MAGIC;
	s->version = STATS_VERSION;
	s->life = random_u64();
	*ret = s;
	*ret_fd = TAKE_FD(fd);
	return RC_OK;
}

enum rc stats_map(int fd, bool writable, struct stats **ret, struct err *err)
{
	struct stat st;
	if (fstat(fd, &st) != 0)
		return err_set(err, RC_FATAL, "shared counters: %s", strerror(errno));
	/* Access behind the end of a shorter file would kill us. */
	if (st.st_size == (off_t)sizeof(struct stats)) {
		struct stats *s = map(fd, writable ? PROT_READ | PROT_WRITE : PROT_READ, err);
		if (s == NULL)
			return RC_FATAL;
		if (s->magic == STATS_MAGIC && s->version == STATS_VERSION) {
			*ret = s;
			return RC_OK;
		}
		stats_unmap(s);
	}
	return err_set(err, RC_FATAL, "shared counters are of another version");
}

struct stats *stats_try_map(const char *directory)
{
	AUTO(free) char *path = xasprintf("%s/stats", directory);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	struct stats *s = nullptr;
	struct err ignored;
	return fd >= 0 && stats_map(fd, false, &s, &ignored) == RC_OK ? s : nullptr;
}

void stats_unmap(struct stats *s)
{
	if (s != NULL)
		(void)munmap(s, sizeof *s);
}

/* The slot of a place, or with STATS_FREE any free one. */
struct stats_slot *stats_slot_find(
	struct stats *s, enum stats_role role, const char *name, uint32_t index)
{
	for (size_t i = 0; i < s->n_slots; i++) {
		struct stats_slot *slot = &s->slot[i];
		if (atomic_load(&slot->role) != role)
			continue;
		if (role == STATS_FREE ||
			(atomic_load(&slot->index) == index &&
				strncmp(slot->name, name, sizeof slot->name - 1) == 0))
			return slot;
	}
	return NULL;
}

struct stats_slot *stats_slot_take(
	struct stats *s, enum stats_role role, const char *name, uint32_t index)
{
	struct stats_slot *slot = stats_slot_find(s, role, name, index);
	if (slot != NULL)
		return slot;
	slot = stats_slot_find(s, STATS_FREE, NULL, 0);
	if (slot == NULL && s->n_slots < STATS_SLOTS)
		slot = &s->slot[s->n_slots++];
	if (slot == NULL)
		return NULL;
	for (struct stats_warning *w = s->warning; w < s->warning + STATS_WARNINGS; w++)
		if (w->owner == slot - s->slot + 1)
			stats_warning_release(w);
	memset(slot->counter, 0, sizeof slot->counter);
	memset(slot->histogram, 0, sizeof slot->histogram);
	slot->breaker = (struct stats_breaker){0};
	slot->look.state = LOOK_NONE;
	stats_set(slot, STATS_state_since_s, (uint64_t)time(NULL));
	slot->trouble[0] = slot->error[0] = slot->groups[0] = '\0';
	memset(slot->name, 0, sizeof slot->name);
	memcpy(slot->name, name, strnlen(name, sizeof slot->name - 1));
	atomic_store(&slot->index, index);
	atomic_store(&slot->role, role);
	return slot;
}

void stats_slot_release(struct stats_slot *slot)
{
	if (slot != NULL) {
		atomic_store(&slot->pid, 0);
		atomic_store(&slot->role, STATS_FREE);
	}
}

void stats_add_all(struct stats_slot *slot, const struct stats_slot *other)
{
	for (int c = 0; c < STATS_FIRST_GAUGE; c++)
		stats_add(slot, (enum stats_counter)c, stats_get(other, (enum stats_counter)c));
	for (int h = 0; h < STATS_HISTOGRAM_COUNT; h++) {
		struct stats_distribution *to = &slot->histogram[h];
		const struct stats_distribution *from = &other->histogram[h];
		atomic_fetch_add(&to->sum, atomic_load(&from->sum));
		for (int i = 0; i <= STATS_BUCKETS; i++)
			atomic_fetch_add(&to->bucket[i], atomic_load(&from->bucket[i]));
	}
}

bool stats_belongs_to(const struct stats_slot *slot, const struct stats_slot *place)
{
	return slot == place ||
		(atomic_load(&slot->role) == STATS_WORKER &&
			atomic_load(&place->role) == STATS_CONSUMER &&
			strcmp(slot->name, place->name) == 0);
}

uint64_t stats_sum(const struct stats *s, const struct stats_slot *place, uint64_t counters)
{
	uint64_t total = 0;
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++)
		for (uint64_t left = stats_belongs_to(slot, place) ? counters : 0; left != 0;
			left &= left - 1)
			total += stats_get(slot, (enum stats_counter)__builtin_ctzll(left));
	return total;
}

/* Somebody may read it meanwhile: the last byte is always a NUL. */
static void set_text(char to[STATS_TEXT_MAX], const char *text)
{
	size_t n = strnlen(text, STATS_TEXT_MAX - 1);
	for (size_t i = 0; i < n; i++)
		to[i] = (uint8_t)text[i] < ' ' ? ' ' : text[i];
	to[n] = '\0';
}

void stats_set_trouble(struct stats_slot *slot, const char *text)
{
	set_text(slot->trouble, text);
}

void stats_set_snapshot(struct stats_slot *slot, const char *text)
{
	set_text(slot->trouble, text);
}

void stats_set_groups(struct stats_slot *slot, const char *text)
{
	set_text(slot->groups, text);
}

void stats_set_error(struct stats_slot *slot, const char *fmt, ...)
{
	char text[STATS_TEXT_MAX];
	va_list ap;
	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	set_text(slot->error, text);
	stats_set(slot, STATS_error_at_s, (uint64_t)time(NULL));
}

void stats_set_state(struct stats_slot *slot, enum consumer_state state, const char *trouble)
{
	if (stats_get(slot, STATS_state) != state)
		stats_set(slot, STATS_state_since_s, (uint64_t)time(NULL));
	stats_set_trouble(slot, trouble);
	stats_set(slot, STATS_state, state);
}

void stats_add_buckets(struct stats_buckets *b, const struct stats_distribution *d)
{
	uint64_t n = 0;
	b->sum += atomic_load(&d->sum);
	for (size_t i = 0; i <= STATS_BUCKETS; i++) {
		n += atomic_load(&d->bucket[i]);
		b->up_to[i] += n;
	}
}

struct stats_buckets stats_sum_buckets(
	const struct stats *s, const struct stats_slot *place, enum stats_histogram h)
{
	struct stats_buckets b = {0};
	for (const struct stats_slot *slot = s->slot; slot < s->slot + s->n_slots; slot++)
		if (stats_belongs_to(slot, place))
			stats_add_buckets(&b, &slot->histogram[h]);
	return b;
}

const char *stats_role_name(enum stats_role role)
{
	static const char *const names[] = {"", "supervisor", "consumer", "worker", "publisher",
		"janitor", "web", "tracer", "observer"};
	return names[role];
}

bool stats_is_alive(const struct stats_slot *slot)
{
	int pid = atomic_load(&slot->pid);
	if (pid <= 0 || (kill(pid, 0) != 0 && errno != EPERM))
		return false;
	/* A process that has ended still takes signals until its parent has waited for it. */
	static bool is_unsupported; /* valgrind prints a warning for each call. */
	AUTO(fd) int process = is_unsupported ? -1 : (int)syscall(SYS_pidfd_open, pid, 0);
	is_unsupported |= process < 0 && errno == ENOSYS;
	return process < 0 || poll(&(struct pollfd){.fd = process, .events = POLLIN}, 1, 0) <= 0;
}

enum consumer_state stats_state(const struct stats_slot *slot)
{
	uint64_t state = stats_get(slot, STATS_state);
	return state < CONSUMER_NOT_RUNNING && stats_is_alive(slot) ? (enum consumer_state)state
								    : CONSUMER_NOT_RUNNING;
}

const char *stats_state_name(enum consumer_state state)
{
	static const char *const names[] = {
		[CONSUMER_STARTING] = "starting",
		[CONSUMER_CONNECTING] = "connecting",
		[CONSUMER_CONSUMING] = "consuming",
		[CONSUMER_NO_WORKER] = "paused",
		[CONSUMER_PARKED_FULL] = "paused",
		[CONSUMER_BREAKER_OPEN] = "breaker open",
		[CONSUMER_HELD_BACK] = "held back",
		[CONSUMER_PAUSING] = "pausing",
		[CONSUMER_PAUSED_BY_OPERATOR] = "paused by operator",
		[CONSUMER_DRAINING] = "draining",
		[CONSUMER_STANDBY] = "standby",
		[CONSUMER_NOT_RUNNING] = "not running",
	};
	return names[state];
}

char *stats_gap_next(const char *database)
{
	const bool is_default = strcmp(database, "default") == 0;
	return xasprintf("deliveries go on; `inboxctl database%s%s` shows what is lost and what "
			 "waits for you",
		is_default ? "" : " --database ", is_default ? "" : database);
}
