/* SPDX-License-Identifier: MIT */
/* In a build, the name of such a file ends with ".debug", so it is not that of a library. */
#include "plugin/debuglink.h"

#include "base/fd.h"

#include <elfutils/libdwelf.h>
#include <fnmatch.h>
#include <libgen.h>
#include <sys/stat.h>
#include <zlib.h>

enum { DEBUG_MAX_BYTES = 256 << 20 };

static const char *ending_for(const char *link)
{
	return fnmatch("*.debug", link, 0) == 0 ? "" : ".debug";
}

static bool read_checked(const char *path, uint32_t crc, struct buf *ret)
{
	struct err ignored;
	struct stat st;
	buf_clear(ret);
	return stat(path, &st) == 0 && S_ISREG(st.st_mode) &&
		fd_read_file(path, DEBUG_MAX_BYTES, ret, &ignored) == RC_OK &&
		crc32(0, ret->data, (uInt)ret->size) == crc;
}

char *debuglink_find(const char *object_path, const char *link, uint32_t crc, struct buf *ret)
{
	AUTO(free) char *real = realpath(object_path, NULL);
	if (real == NULL || link == NULL || strchr(link, '/') != NULL)
		return NULL;
	const char *home = dirname(real);
	const char *const places[][3] = {{"", "", ending_for(link)}, {"", "", ""},
		{"", "/.debug", ""}, {"/usr/lib/debug", "", ""}};
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		char *path = xasprintf(
			"%s%s%s/%s%s", places[i][0], home, places[i][1], link, places[i][2]);
		if (read_checked(path, crc, ret))
			return path;
		free(path);
	}
	return NULL;
}

char *debuglink_read(const char *object_path, struct buf *content, struct buf *ret)
{
	GElf_Word crc = 0;
	(void)elf_version(EV_CURRENT);
	Elf *elf = elf_memory((char *)content->data, content->size);
	const char *link = elf != NULL ? dwelf_elf_gnu_debuglink(elf, &crc) : NULL;
	AUTO(free) char *found = debuglink_find(object_path, link, crc, ret);
	char *name = found != NULL ? xasprintf("%s%s", link, ending_for(link)) : NULL;
	(void)elf_end(elf);
	return name;
}
