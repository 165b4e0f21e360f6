/* SPDX-License-Identifier: MIT */
/* glibc 2.35 has a function for this, which takes no lock. */
#include "plugin/objects.h"

#include <dlfcn.h>
#include <stddef.h>

#if __GLIBC_PREREQ(2, 35)

const struct link_map *object_at(uintptr_t address)
{
	struct dl_find_object found;
	void *pointer = (void *)address; /* NOLINT(performance-no-int-to-ptr) */
	return _dl_find_object(pointer, &found) == 0 ? found.dlfo_link_map : NULL;
}

#else

struct search {
	uintptr_t address;
	const struct link_map *found;
};

static int visit(struct dl_phdr_info *object, size_t size, void *arg)
{
	struct search *s = arg;
	(void)size;
	for (const ElfW(Phdr) *p = object->dlpi_phdr; p < object->dlpi_phdr + object->dlpi_phnum;
		p++) {
		if (p->p_type != PT_LOAD ||
			s->address - object->dlpi_addr - p->p_vaddr >= p->p_memsz)
			continue;
		s->found = _r_debug.r_map;
		while (s->found != NULL && s->found->l_addr != object->dlpi_addr)
			s->found = s->found->l_next;
		return 1;
	}
	return 0;
}

/* With such a glibc, the unwinder takes the same lock for each frame of a backtrace. */
const struct link_map *object_at(uintptr_t address)
{
	struct search s = {address, NULL};
	(void)dl_iterate_phdr(visit, &s);
	return s.found;
}

#endif
