/* SPDX-License-Identifier: MIT */
/* The dynamic linker itself says where the libraries are, as it does for ldd. */
#include "plugin/libraries.h"

#include "base/fd.h"
#include "plugin/tools.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <gelf.h>
#include <link.h>
#include <spawn.h>
#include <sys/auxv.h>
#include <sys/wait.h>

enum { LIST_MAX = 1 << 20 };

extern const ElfW(Ehdr) __ehdr_start __attribute__((visibility("hidden"))); /* NOLINT */

/* ---- reading a file -------------------------------------------------------------------------- */

/* Gets the name of a needed library with its entry in the file, or of an imported symbol. */
typedef bool name_test_fn(const char *name, void *entry);

static bool test_section(Elf *elf, Elf_Scn *section, struct buf *content, name_test_fn *test)
{
	Elf_Data *data = elf_getdata(section, NULL);
	GElf_Shdr header;
	GElf_Dyn entry;
	GElf_Sym symbol;
	if (data == NULL || gelf_getshdr(section, &header) == NULL)
		return false;
	for (int i = 0;; i++) {
		const char *name = NULL;
		uint8_t *place = NULL;
		if (header.sh_type == SHT_DYNAMIC && gelf_getdyn(data, i, &entry) != NULL) {
			place = content->data + header.sh_offset + (size_t)i * sizeof(ElfW(Dyn));
			if (entry.d_tag == DT_NEEDED)
				name = elf_strptr(elf, header.sh_link, entry.d_un.d_val);
		} else if (header.sh_type != SHT_DYNSYM || gelf_getsym(data, i, &symbol) == NULL) {
			return false;
		} else if (symbol.st_shndx == SHN_UNDEF) {
			name = elf_strptr(elf, header.sh_link, symbol.st_name);
		}
		if (name != NULL && test(name, place))
			return true;
	}
}

/* Returns whether the test holds for a name in the section SHT_DYNAMIC or SHT_DYNSYM. */
static bool has_name(struct buf *content, GElf_Word type, name_test_fn *test)
{
	(void)elf_version(EV_CURRENT);
	Elf *elf = elf_memory((char *)content->data, content->size);
	GElf_Shdr header;
	bool has = false;
	for (Elf_Scn *s = NULL; !has && (s = elf_nextscn(elf, s)) != NULL;)
		has = gelf_getshdr(s, &header) != NULL && header.sh_type == type &&
			test_section(elf, s, content, test);
	(void)elf_end(elf);
	return has;
}

static bool asks_for_place(const char *name, void *entry)
{
	(void)entry;
	return bytes_match(bytes_str(name), "dladdr*") || strcmp(name, "dlinfo") == 0;
}

static bool is_dlopen(const char *name, void *entry)
{
	(void)entry;
	return strcmp(name, "dlopen") == 0;
}

bool library_knows_its_place(struct buf *content)
{
	return has_name(content, SHT_DYNSYM, asks_for_place) ||
		(has_name(content, SHT_DYNSYM, is_dlopen) &&
			memmem(content->data, content->size, "$ORIGIN", strlen("$ORIGIN")) != NULL);
}

static bool drop_path(const char *name, void *entry)
{
	const char *slash = strrchr(name, '/');
	ElfW(Dyn) needed;
	memcpy(&needed, entry, sizeof needed);
	needed.d_un.d_val += slash != NULL ? (size_t)(slash + 1 - name) : 0;
	memcpy(entry, &needed, sizeof needed);
	return false;
}

void library_drop_paths(struct buf *content)
{
	(void)has_name(content, SHT_DYNAMIC, drop_path);
}

/* ---- finding --------------------------------------------------------------------------------- */

bool library_is_runtime(const char *path)
{
	static const char *const names[] = {"libc", "libm", "libmvec", "libdl", "librt",
		"libpthread", "libresolv", "libutil", "libanl", "libgcc_s", "libatomic",
		"libstdc++"};
	const char *slash = strrchr(path, '/');
	if (slash == NULL || (strncmp(path, "/lib", 4) != 0 && strncmp(path, "/usr/lib", 8) != 0))
		return tools_is_sanitizer(path);
	const struct bytes name = bytes_of(slash + 1, strcspn(slash + 1, "."));
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (bytes_equal(name, bytes_str(names[i])))
			return true;
	return tools_is_sanitizer(path);
}

static bool is_foreign(const char *name, void *entry)
{
	void *handle = dlopen(name, RTLD_LAZY | RTLD_NOLOAD);
	(void)entry;
	if (handle != NULL)
		(void)dlclose(handle);
	return handle == NULL;
}

static int find_linker(struct dl_phdr_info *object, size_t size, void *ret)
{
	(void)size;
	*(const char **)ret = object->dlpi_name;
	return object->dlpi_addr == getauxval(AT_BASE);
}

static void ask_linker(const char *path, struct buf *ret)
{
	const char *linker = NULL, *search = getenv("LD_LIBRARY_PATH");
	AUTO(free) char *variable = xasprintf("LD_LIBRARY_PATH=%s", search != NULL ? search : "");
	char *environment[] = {UNCONST("LD_TRACE_LOADED_OBJECTS=1"), variable, NULL};
	posix_spawn_file_actions_t actions;
	struct err ignored;
	int ends[2];
	pid_t pid;
	if (dl_iterate_phdr(find_linker, (void *)&linker) == 0 || pipe2(ends, O_CLOEXEC) != 0)
		return;
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
	(void)posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
	const int error = posix_spawn(&pid, linker, &actions, NULL,
		(char *[]){UNCONST(linker), UNCONST(path), NULL}, environment);
	(void)posix_spawn_file_actions_destroy(&actions);
	(void)close(ends[1]);
	(void)!fd_read_all(ends[0], LIST_MAX, ret, &ignored);
	(void)close(ends[0]);
	while (error == 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR)
		continue;
}

/* A line is "NAME => PATH (0x…)", or "PATH (0x…)" for a library that is asked for by its path. */
void libraries_each(const char *path, struct buf *content, library_visit_fn *visit, void *arg)
{
	AUTO(buf) struct buf list = {0};
	if (has_name(content, SHT_DYNAMIC, is_foreign))
		ask_linker(path, &list);
	for (char *rest = list.size != 0 ? UNCONST(buf_str(&list)) : NULL; rest != NULL;) {
		char *name = strsep(&rest, "\n"), *end = strrchr(name, '('),
		     *arrow = strstr(name, " => ");
		if (name[0] != '\t' || end == NULL || end[-1] != ' ' ||
			(arrow != NULL && arrow + 4 >= end))
			continue;
		end[-1] = '\0';
		if (arrow != NULL)
			*arrow = '\0';
		const char *found = arrow != NULL ? arrow + 4 : name + 1;
		if (strchr(found, '/') != NULL && is_foreign(name + 1, NULL))
			visit(arg, name + 1, found);
	}
}

/* ---- the list -------------------------------------------------------------------------------- */

static void add_entry(struct buf *out, ElfW(Sxword) tag, size_t value)
{
	buf_add(out, &(ElfW(Dyn)){tag, {value}}, sizeof(ElfW(Dyn)));
}

/* DT_RPATH comes before LD_LIBRARY_PATH, which DT_RUNPATH does not. */
void library_make_list(struct bytes names, const char *directories, struct buf *ret)
{
	struct {
		ElfW(Ehdr) header;
		ElfW(Phdr) segments[3];
		ElfW(Sym) no_symbol;
	} head = {__ehdr_start};
	const size_t n_strings = 1 + names.size + strlen(directories) + 1;
	const size_t dynamic = (sizeof head + n_strings + 15) / 16 * 16;
	memset(buf_reserve(ret, dynamic), 0, dynamic);
	memcpy(ret->data + sizeof head + 1, names.data, names.size);
	memcpy(ret->data + sizeof head + 1 + names.size, directories, strlen(directories) + 1);
	ret->size = dynamic;
	for (size_t at = 0; at < names.size; at += strlen((const char *)names.data + at) + 1)
		add_entry(ret, DT_NEEDED, 1 + at);
	add_entry(ret, DT_RPATH, 1 + names.size);
	add_entry(ret, DT_STRTAB, sizeof head);
	add_entry(ret, DT_STRSZ, n_strings);
	add_entry(ret, DT_SYMTAB, sizeof head - sizeof head.no_symbol);
	add_entry(ret, DT_SYMENT, sizeof head.no_symbol);
	add_entry(ret, DT_NULL, 0);

	head.header.e_type = ET_DYN;
	head.header.e_entry = head.header.e_shoff = 0;
	head.header.e_shnum = head.header.e_shstrndx = 0;
	head.header.e_phoff = sizeof head.header;
	head.header.e_phnum = 3;
	head.segments[0] = (ElfW(Phdr)){.p_type = PT_LOAD,
		.p_flags = PF_R | PF_W,
		.p_filesz = ret->size,
		.p_memsz = ret->size,
		.p_align = (size_t)getpagesize()};
	head.segments[1] = (ElfW(Phdr)){.p_type = PT_DYNAMIC,
		.p_flags = PF_R | PF_W,
		.p_offset = dynamic,
		.p_vaddr = dynamic,
		.p_filesz = ret->size - dynamic,
		.p_memsz = ret->size - dynamic,
		.p_align = sizeof(void *)};
	head.segments[2] = (ElfW(Phdr)){.p_type = PT_GNU_STACK, .p_flags = PF_R | PF_W};
	memcpy(ret->data, &head, sizeof head);
}
