/* SPDX-License-Identifier: MIT */
/* The program defines pthread_create, so the dynamic linker gives that to each library. */
#include "base/threads.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/resource.h>
#include <sys/stat.h>

static _Atomic uint64_t raised_bytes;

uint64_t threads_stack_bytes(void)
{
	return raised_bytes;
}

/* A sanitizer has its own pthread_create, and its process has no limit. */
#ifdef __has_feature
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define HAS_SANITIZER
#endif
#endif
#if !defined(HAS_SANITIZER) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

static size_t stack_size(const pthread_attr_t *given)
{
	pthread_attr_t usual;
	size_t size = 0;
	if (given != NULL) {
		(void)pthread_attr_getstacksize(given, &size);
	} else if (pthread_getattr_default_np(&usual) == 0) {
		(void)pthread_attr_getstacksize(&usual, &size);
		(void)pthread_attr_destroy(&usual);
	}
	return size;
}

/* A thread that only follows one that has ended needs no more room. */
static void make_room(const pthread_attr_t *attributes)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	static nlink_t most_threads;
	struct rlimit limit;
	struct stat threads; /* The directory has a link for each thread. */
	(void)pthread_mutex_lock(&lock);
	if (getrlimit(RLIMIT_DATA, &limit) == 0 && limit.rlim_cur < limit.rlim_max &&
		stat("/proc/self/task", &threads) == 0 && threads.st_nlink > most_threads) {
		const size_t size = stack_size(attributes);
		most_threads = threads.st_nlink;
		limit.rlim_cur += size;
		raised_bytes += setrlimit(RLIMIT_DATA, &limit) == 0 ? size : 0;
	}
	(void)pthread_mutex_unlock(&lock);
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int pthread_create(
	pthread_t *ret, const pthread_attr_t *attributes, void *(*function)(void *), void *arg)
{
	__typeof__(pthread_create) *next;
	*(void **)&next = dlsym(RTLD_NEXT, "pthread_create");
	make_room(attributes);
	return next(ret, attributes, function, arg);
}

#endif
