/* SPDX-License-Identifier: MIT */
/* Reads what the dynamic linker has written for each relocation.  RTLD_DEEPBIND would be simpler,
 * but it breaks sanitizers, and gives a plugin a stale copy of variables such as environ. */
#include "plugin/symbols.h"

#include "base/fd.h"
#include "plugin/libraries.h"
#include "plugin/objects.h"
#include "plugin/tools.h"

#include <dlfcn.h>
#include <fnmatch.h>
#include <link.h>
#include <sys/mman.h>

enum { SHOWN_BYTES_MAX = 400, FIRST_VERSION = 2 };

struct object {
	const struct link_map *map;
	const ElfW(Sym) * symbols;
	const ElfW(Half) * versions; /* NULL: the object has none. */
	const char *names;
	bool has_constructors;
};

struct binding {
	const struct link_map *mark;
	void *handle;
	struct buf *wrong;
};

static void *pointer_to(uintptr_t address)
{
	return (void *)address; /* NOLINT(performance-no-int-to-ptr) */
}

static uintptr_t dynamic_value(const struct link_map *map, ElfW(Sxword) tag)
{
	const ElfW(Dyn) *entry = map->l_ld;
	while (entry->d_tag != DT_NULL && entry->d_tag != tag)
		entry++;
	return entry->d_tag == tag ? entry->d_un.d_val : 0;
}

/* On some machines the dynamic linker leaves the addresses as they are in the file. */
static const void *dynamic_table(const struct link_map *map, ElfW(Sxword) tag)
{
	const uintptr_t value = dynamic_value(map, tag);
	return pointer_to(value == 0 || value >= map->l_addr ? value : map->l_addr + value);
}

const struct link_map *symbols_mark(void)
{
	const struct link_map *map = object_at((uintptr_t)symbols_mark);
	while (map != NULL && map->l_next != NULL)
		map = map->l_next;
	return map;
}

bool symbols_are_linked(uintptr_t code, const char *name)
{
	const struct link_map *map = object_at(code);
	void *handle = map != NULL && map->l_name[0] != '\0'
		? dlopen(map->l_name, RTLD_LAZY | RTLD_NOLOAD)
		: NULL;
	const bool is_there = handle != NULL && dlsym(handle, name) != NULL;
	if (handle != NULL)
		(void)dlclose(handle);
	return is_there;
}

/* Returns the object behind the mark that defines the symbol, or NULL if none or several do. */
static const struct link_map *find_only_owner(const struct link_map *mark, const char *name)
{
	const struct link_map *owner = NULL;
	size_t n = 0;
	for (const struct link_map *map = mark->l_next; map != NULL; map = map->l_next) {
		void *handle = dlopen(map->l_name, RTLD_LAZY | RTLD_NOLOAD);
		if (handle == NULL)
			continue;
		if (object_at((uintptr_t)dlsym(handle, name)) == map) {
			owner = map;
			n++;
		}
		(void)dlclose(handle);
	}
	return n == 1 ? owner : NULL;
}

void symbols_share_interpreters(const struct link_map *mark)
{
	static const char *const signs[] = {
		"Py_Initialize", "perl_alloc", "lua_newstate", "ruby_init", "php_embed_init"};
	for (size_t i = 0; mark != NULL && i < sizeof signs / sizeof signs[0]; i++) {
		const struct link_map *owner = find_only_owner(mark, signs[i]);
		void *handle = owner != NULL
			? dlopen(owner->l_name, RTLD_LAZY | RTLD_NOLOAD | RTLD_GLOBAL)
			: NULL;
		if (handle != NULL)
			(void)dlclose(handle);
	}
}

static bool is_new(const struct link_map *mark, const struct link_map *map)
{
	while (mark != NULL && mark->l_next != map)
		mark = mark->l_next;
	return mark != NULL && map != NULL;
}

/* Memory must be freed by the allocator that the C library has taken it from. */
static bool is_allocator(const char *name)
{
	return fnmatch("@(?(p)[mcv]alloc|realloc?(array)|?(c)free|?(posix_)memalign|aligned_alloc|"
		       "malloc_*|str?(n)dup|_Zn[wa]*|_Zd[la]*)",
		       name, FNM_EXTMATCH) == 0;
}

/* An exception must be thrown and resumed by the same unwinder.  LLVM's, which libc++ brings along,
 * has the interface of GCC's, which the process has already. */
static bool is_unwinder(const char *name)
{
	return fnmatch("@(_Unwind_*|__?(de)register_frame*|__gcc_personality_*)", name,
		       FNM_EXTMATCH) == 0;
}

/* Returns the plugin's own definition of a symbol, or 0.  A weak definition asks to be replaced, a
 * reference with a version names its library, and a sanitizer intercepts on purpose. */
static uintptr_t find_own(
	const struct binding *b, const struct object *o, size_t index, const struct link_map *taken)
{
	const ElfW(Sym) *symbol = &o->symbols[index];
	const unsigned type = ELF64_ST_TYPE(symbol->st_info);
	if (symbol->st_shndx != SHN_UNDEF)
		return ELF64_ST_BIND(symbol->st_info) == STB_GLOBAL &&
				(type == STT_FUNC || type == STT_OBJECT)
			? o->map->l_addr + symbol->st_value
			: 0;
	if ((o->versions != NULL && o->versions[index] >= FIRST_VERSION) || type == STT_TLS ||
		tools_is_sanitizer(taken->l_name))
		return 0;
	const uintptr_t own = (uintptr_t)dlsym(b->handle, o->names + symbol->st_name);
	const struct link_map *owner = object_at(own);
	return is_new(b->mark, owner) && !library_is_runtime(owner->l_name) ? own : 0;
}

static int find_relro(struct dl_phdr_info *info, size_t size, void *slot)
{
	const uintptr_t page = (uintptr_t)getpagesize(), at = (uintptr_t)slot - info->dlpi_addr;
	(void)size;
	for (const ElfW(Phdr) *p = info->dlpi_phdr; p < info->dlpi_phdr + info->dlpi_phnum; p++)
		if (p->p_type == PT_GNU_RELRO && at >= p->p_vaddr &&
			at < (p->p_vaddr + p->p_memsz) / page * page)
			return 1;
	return 0;
}

static bool overwrite(void *slot, uintptr_t value)
{
	const size_t size = (size_t)getpagesize();
	void *page = pointer_to((uintptr_t)slot / size * size);
	const bool is_protected = dl_iterate_phdr(find_relro, slot) != 0;
	if (is_protected && mprotect(page, size, PROT_READ | PROT_WRITE) != 0)
		return false;
	memcpy(slot, &value, sizeof value);
	return !is_protected || mprotect(page, size, PROT_READ) == 0;
}

static void report(struct buf *wrong, const char *name, const struct link_map *taken)
{
	const char *slash = strrchr(taken->l_name, '/');
	AUTO(free) char *text = xasprintf(", %s (%s)", name, slash != NULL ? slash + 1 : "inboxd");
	AUTO(free) char *all = xasprintf(", %s", buf_str(wrong));
	if (strstr(all, text) == NULL && wrong->size < SHOWN_BYTES_MAX)
		buf_add_str(wrong, wrong->size != 0 ? text : text + 2);
}

/* A relocation may lie where a sanitizer has padded a plugin's variables. */
__attribute__((no_sanitize("address", "undefined"))) static uintptr_t read_slot(const void *slot)
{
	typedef uintptr_t __attribute__((aligned(1), may_alias)) word;
	return *(const word *)slot;
}

static void bind_table(
	const struct binding *b, const struct object *o, ElfW(Sxword) tag, size_t size)
{
	const ElfW(Rela) *all = dynamic_table(o->map, tag);
	for (size_t i = 0; all != NULL && i < size / sizeof *all; i++) {
		const size_t index = ELF64_R_SYM(all[i].r_info);
		const char *name = o->names + o->symbols[index].st_name;
		void *slot = pointer_to(o->map->l_addr + all[i].r_offset);
		const struct link_map *taken = index != 0 ? object_at(read_slot(slot)) : NULL;
		if (taken == NULL || is_new(b->mark, taken))
			continue;
		const uintptr_t own = find_own(b, o, index, taken);
		if (own != 0 && !is_allocator(name) && !is_unwinder(name) &&
			(o->has_constructors || !overwrite(slot, own + (uintptr_t)all[i].r_addend)))
			report(b->wrong, name, taken);
	}
}

/* Only machines of 64 bits have this kind of relocations throughout. */
void symbols_bind(const struct link_map *mark, void *handle, struct buf *ret_wrong)
{
	const struct binding b = {mark, handle, ret_wrong};
	if (mark == NULL || sizeof(void *) != sizeof(uint64_t))
		return;
	for (const struct link_map *map = mark->l_next; map != NULL; map = map->l_next) {
		/* The compiler gives each object one constructor of its own. */
		const struct object o = {map, dynamic_table(map, DT_SYMTAB),
			dynamic_table(map, DT_VERSYM), dynamic_table(map, DT_STRTAB),
			dynamic_value(map, DT_INIT_ARRAYSZ) > sizeof(void *)};
		if (library_is_runtime(map->l_name) || o.symbols == NULL || o.names == NULL)
			continue;
		bind_table(&b, &o, DT_RELA, dynamic_value(map, DT_RELASZ));
		if (dynamic_value(map, DT_PLTREL) == DT_RELA)
			bind_table(&b, &o, DT_JMPREL, dynamic_value(map, DT_PLTRELSZ));
	}
}
