/* SPDX-License-Identifier: MIT */
/* The compiler's unwinder walks the stack, and libdw reads symbols and debugging information. */
#include "plugin/backtrace.h"

#include "base/fd.h"
#include "plugin/debuglink.h"
#include "plugin/objects.h"

#include <dlfcn.h>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <link.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unwind.h>

enum { TOP_FRAMES = 3, INLINED_MAX = 16 };

/* ---- recording, which is safe in a signal handler -------------------------------------------- */

struct walk {
	struct stack *stack;
	bool is_in_handler; /* The walk has not reached the interrupted function yet. */
};

static void add_frame(struct stack *s, uintptr_t address)
{
	struct stack_frame frame = {address, STACK_FILES};
	const struct link_map *object = object_at(address);
	if (object != NULL) {
		const char *path = object->l_name;
		uint32_t i = 0;
		while (i < s->n_files && strcmp(s->files[i], path) != 0)
			i++;
		if (i == s->n_files && i < STACK_FILES && strlen(path) < STACK_PATH_MAX)
			memcpy(s->files[s->n_files++], path, strlen(path) + 1);
		if (i < s->n_files)
			frame = (struct stack_frame){address - object->l_addr, i};
	}
	s->frames[s->n_frames] = frame;
	s->n_frames++; /* The frames so far remain if a damaged stack ends the process now. */
}

static _Unwind_Reason_Code visit(struct _Unwind_Context *context, void *arg)
{
	struct walk *w = arg;
	int is_interrupted = 0;
	const uintptr_t address = _Unwind_GetIPInfo(context, &is_interrupted);
	w->is_in_handler = w->is_in_handler && is_interrupted == 0;
	if (!w->is_in_handler && address != 0)
		add_frame(w->stack, address - (is_interrupted == 0));
	return w->stack->n_frames < STACK_FRAMES ? _URC_NO_REASON : _URC_END_OF_STACK;
}

/* The unwinder cannot begin at the target of a wrong function pointer, so it begins at the call. */
static void leave_wild_call(mcontext_t *m)
{
#if defined(__x86_64__)
	if (object_at((uintptr_t)m->gregs[REG_RIP]) == NULL) {
		m->gregs[REG_RIP] = *(greg_t *)m->gregs[REG_RSP] - 1; /* NOLINT(*-int-to-ptr) */
		m->gregs[REG_RSP] += 8;
	}
#elif defined(__aarch64__)
	if (object_at(m->pc) == NULL)
		m->pc = m->regs[30] - 4;
#else
	(void)m;
#endif
}

#if defined(__x86_64__)

/* Reads through a pipe, so that a wrong address gives an error and no signal. */
static bool peek(const int ends[2], uintptr_t address, void *ret, size_t size)
{
	const void *from = (const void *)address; /* NOLINT(performance-no-int-to-ptr) */
	return syscall(SYS_write, ends[1], from, size) == (long)size &&
		read(ends[0], ret, size) == (ssize_t)size;
}

static bool add_caller(struct stack *s, const int ends[2], uintptr_t slot, uintptr_t callee)
{
	uintptr_t address = 0;
	if (s->n_frames == STACK_FRAMES || !peek(ends, slot, &address, sizeof address) ||
		object_at(address) != object_at(callee))
		return false;
	add_frame(s, address - 1);
	return true;
}

/* Go has no tables for the unwinder, but frame pointers.  At the first two instructions of a
 * function and at its last, the frame pointer is the caller's, and would skip the caller.  That is
 * no rare case: a signal that waits while Go's own one preempts the thread arrives at the first
 * instruction of runtime.asyncPreempt. */
static void follow_frame_pointers(struct stack *s, const mcontext_t *m)
{
	const uintptr_t pc = (uintptr_t)m->gregs[REG_RIP], sp = (uintptr_t)m->gregs[REG_RSP];
	uint8_t code[4] = {0}; /* It begins one byte before pc. */
	int ends[2];
	if (object_at(pc) == NULL || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
		return;
	(void)peek(ends, pc - 1, code, sizeof code);
	if (code[1] == 0x55 || code[1] == 0xc3) /* push %rbp, or ret */
		(void)add_caller(s, ends, sp, pc);
	else if (memcmp(code, "\x55\x48\x89\xe5", sizeof code) == 0) /* mov %rsp, %rbp */
		(void)add_caller(s, ends, sp + 8, pc);
	for (uintptr_t frame = (uintptr_t)m->gregs[REG_RBP];
		add_caller(s, ends, frame + 8, pc) && peek(ends, frame, &frame, sizeof frame);)
		continue;
	(void)close(ends[0]);
	(void)close(ends[1]);
}

#else

static void follow_frame_pointers(struct stack *s, const mcontext_t *m)
{
	(void)s, (void)m;
}

#endif

void stack_record(struct stack *s, void *context)
{
	ucontext_t *interrupted = context;
	s->n_frames = s->n_files = 0;
	if (interrupted == NULL) {
		(void)_Unwind_Backtrace(visit, &(struct walk){s, false});
		return;
	}
	const mcontext_t registers = interrupted->uc_mcontext;
	leave_wild_call(&interrupted->uc_mcontext);
	(void)_Unwind_Backtrace(visit, &(struct walk){s, true});
	interrupted->uc_mcontext = registers;
	if (s->n_frames == 1)
		follow_frame_pointers(s, &registers);
}

void stack_drop_own_frames(struct stack *s)
{
	uint32_t n = 0;
	while (n < s->n_frames && s->frames[n].file < STACK_FILES &&
		s->files[s->frames[n].file][0] == '\0')
		n++;
	s->n_frames -= n;
	memmove(s->frames, s->frames + n, s->n_frames * sizeof *s->frames);
}

/* ---- files ----------------------------------------------------------------------------------- */

struct file {
	Dwfl *dwfl;
	Dwfl_Module *module; /* NULL: the file cannot be read. */
	char name[64];
	bool is_runtime; /* It is the C library or a compiler's, whose frames say little. */
	bool is_ours;
};

static bool is_runtime(const char *name)
{
	static const char *const beginnings[] = {"libc.so", "ld-linux", "linux-vdso",
		"libstdc++.so", "libc++", "libgcc_s.so", "libasan.so", "libubsan.so",
		"libclang_rt.", "vgpreload_"};
	for (size_t i = 0; i < sizeof beginnings / sizeof beginnings[0]; i++)
		if (strncmp(name, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	return false;
}

/* Opens separate debugging information.  libdw's own search may ask a server. */
static int find_debuginfo(Dwfl_Module *module, void **data, const char *name, Dwarf_Addr base,
	const char *file, const char *link, GElf_Word crc, char **ret_path)
{
	AUTO(buf) struct buf path = {0}, content = {0};
	AUTO(free) char *linked = file != NULL && !is_runtime(name)
		? debuglink_find(file, link, crc, &content)
		: NULL;
	const unsigned char *id = NULL;
	GElf_Addr address;
	const int n = is_runtime(name) ? 0 : dwfl_module_build_id(module, &id, &address);
	(void)data, (void)base, (void)ret_path;
	buf_add_str(&path, "/usr/lib/debug/.build-id/");
	for (int i = 0; i < n; i++)
		buf_addf(&path, "%s%02x", i == 1 ? "/" : "", id[i]);
	buf_add_str(&path, ".debug");
	return open(linked != NULL ? linked : buf_str(&path), O_RDONLY | O_CLOEXEC);
}

static void file_open(struct file *f, const char *recorded)
{
	static const Dwfl_Callbacks callbacks = {.find_debuginfo = find_debuginfo};
	const char *fd = strncmp(recorded, "/proc/", 6) == 0 ? strstr(recorded, "/fd/") : NULL;
	f->is_ours = recorded[0] == '\0';
	AUTO(free) char *path = f->is_ours ? xstrdup("/proc/self/exe")
		: fd != NULL               ? xasprintf("/proc/self%s", fd)
					   : xstrdup(recorded);
	char target[STACK_PATH_MAX] = "";
	if ((fd == NULL && !f->is_ours) || readlink(path, target, sizeof target - 1) <= 0)
		(void)snprintf(target, sizeof target, "%s", recorded);
	const char *name = strrchr(target, '/') != NULL ? strrchr(target, '/') + 1 : target;
	name += strncmp(name, "memfd:", 6) == 0 ? 6 : 0;
	(void)snprintf(f->name, sizeof f->name, "%.*s", (int)strcspn(name, " "), name);
	f->is_runtime = is_runtime(f->name);
	f->dwfl = dwfl_begin(&callbacks);
	if (f->dwfl == NULL)
		return;
	f->module = dwfl_report_elf(f->dwfl, f->name, path, -1, 0, true);
	(void)dwfl_report_end(f->dwfl, NULL, NULL);
}

/* ---- frames ---------------------------------------------------------------------------------- */

struct printer {
	struct buf *lines, *top;
	unsigned n, n_top;
};

struct place {
	const char *function, *source; /* Either may be NULL. */
	Dwarf_Word line;
};

/* These frames only pass a call or a panic on, and would push the author's out of the text. */
static bool is_plumbing(struct place at)
{
	return (at.source != NULL &&
		       fnmatch("*@(/library/@(std|core|alloc|panic_unwind)/src/*|/inboxd.rs|"
			       "inboxd/plugin@(_inline.h|.hpp))",
			       at.source, FNM_EXTMATCH) == 0) ||
		(at.function != NULL &&
			fnmatch("@(inboxd_+([a-z_])_|@(std|core)::@(panic|sys)*|*rust_begin_"
				"unwind)",
				at.function, FNM_EXTMATCH) == 0);
}

static void print(struct printer *p, const struct file *f, uint64_t address, struct place at)
{
	const char *function = at.function != NULL ? at.function : "??";
	const char *slash = at.source != NULL ? strrchr(at.source, '/') : NULL;
	if (p->lines->size > BACKTRACE_MAX - 1024 || is_plumbing(at))
		return;
	buf_addf(p->lines, "%s#%-2u %.200s", p->n != 0 ? "\n" : "", p->n, function);
	p->n++;
	if (at.source != NULL)
		buf_addf(p->lines, " at %.400s:%" PRIu64, at.source, at.line);
	buf_addf(p->lines, " (%s%s0x%" PRIx64 ")", f->name, f->name[0] != '\0' ? "+" : "", address);
	if (p->top == NULL || f->is_runtime || p->n_top++ >= TOP_FRAMES)
		return;
	buf_addf(p->top, "%s%.60s", p->top->size != 0 ? " < " : "", function);
	if (at.source != NULL)
		buf_addf(p->top, " at %.60s:%" PRIu64, slash != NULL ? slash + 1 : at.source,
			at.line);
	else
		buf_addf(p->top, " in %s+0x%" PRIx64, f->name, address);
}

/* clang and Go write no table of address ranges, so all units are asked. */
static Dwarf_Die *find_unit(Dwfl_Module *module, Dwarf_Addr *address)
{
	Dwarf_Addr bias = 0;
	Dwarf_Die *unit = NULL;
	while ((unit = dwfl_module_nextcu(module, unit, &bias)) != NULL)
		if (dwarf_haspc(unit, *address - bias) > 0)
			break;
	*address -= bias;
	return unit;
}

/* Finds the function with the address, and those that are inlined there, the outermost first. */
static size_t find_functions(Dwarf_Die *parent, Dwarf_Addr address, Dwarf_Die *ret, size_t room)
{
	Dwarf_Die die;
	for (int end = dwarf_child(parent, &die); end == 0 && room != 0;
		end = dwarf_siblingof(&die, &die)) {
		const int tag = dwarf_tag(&die);
		const bool is_function =
			tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine;
		const bool has_address = dwarf_haspc(&die, address) > 0;
		if (is_function && has_address) {
			*ret = die;
			return 1 + find_functions(&die, address, ret + 1, room - 1);
		}
		const bool may_have_code = has_address || tag == DW_TAG_namespace ||
			tag == DW_TAG_structure_type || tag == DW_TAG_class_type;
		const size_t n = may_have_code ? find_functions(&die, address, ret, room) : 0;
		if (n != 0)
			return n;
	}
	return 0;
}

static struct place call_site(Dwarf_Die *unit, Dwarf_Die *inlined)
{
	struct place at = {0};
	Dwarf_Attribute attribute;
	Dwarf_Word index = 0;
	Dwarf_Files *files = NULL;
	if (dwarf_formudata(dwarf_attr(inlined, DW_AT_call_file, &attribute), &index) == 0 &&
		dwarf_formudata(dwarf_attr(inlined, DW_AT_call_line, &attribute), &at.line) == 0 &&
		dwarf_getsrcfiles(unit, &files, NULL) == 0)
		at.source = dwarf_filesrc(files, index, NULL, NULL);
	return at;
}

/* Returns a readable name for a symbol of C++ or Rust, or NULL.  The caller frees it. */
static char *demangle(const char *symbol)
{
	char *(*convert)(const char *symbol, char *room, size_t *size, int *ret_status) = NULL;
	int status;
	void *library = symbol != NULL && strncmp(symbol, "_Z", 2) == 0
		? dlopen("libstdc++.so.6", RTLD_LAZY | RTLD_NODELETE)
		: NULL;
	if (library == NULL)
		return NULL;
	*(void **)&convert = dlsym(library, "__cxa_demangle");
	(void)dlclose(library);
	return convert != NULL ? convert(symbol, NULL, NULL, &status) : NULL;
}

static void print_frame(struct printer *p, const struct file *f, uint64_t address)
{
	GElf_Off offset = 0;
	GElf_Sym entry = {0};
	const char *symbol =
		dwfl_module_addrinfo(f->module, address, &offset, &entry, NULL, NULL, NULL);
	if (offset >= entry.st_size) /* libdw falls back on any label in front of the address. */
		symbol = NULL;
	AUTO(free) char *readable = demangle(symbol);
	struct place at = {0};
	Dwarf_Die functions[INLINED_MAX];
	Dwarf_Addr inner = address;
	Dwarf_Die *unit = find_unit(f->module, &inner);
	Dwarf_Line *line = unit != NULL ? dwarf_getsrc_die(unit, inner) : NULL;
	size_t n = unit != NULL ? find_functions(unit, inner, functions, INLINED_MAX) : 0;
	int number = 0;
	if (line != NULL && dwarf_lineno(line, &number) == 0)
		at = (struct place){NULL, dwarf_linesrc(line, NULL, NULL), (Dwarf_Word)number};
	for (; n > 1; n--) {
		at.function = dwarf_diename(&functions[n - 1]);
		print(p, f, address, at);
		at = call_site(unit, &functions[n - 1]);
	}
	at.function = n != 0 ? dwarf_diename(&functions[0]) : NULL;
	if (at.function == NULL)
		at.function = readable != NULL ? readable : symbol;
	print(p, f, address, at);
}

/* Go preempts a function by pretending that it has called runtime.asyncPreempt. */
static bool is_preemption(const struct file *f, uint64_t address)
{
	const char *symbol = dwfl_module_addrname(f->module, address);
	return symbol != NULL && fnmatch("runtime.asyncPreempt?(.abi0)", symbol, FNM_EXTMATCH) == 0;
}

/* A handler may have overwritten the stack's memory, so no number or text in it is trusted. */
void backtrace_describe(const struct stack *s, struct buf *lines, struct buf *top)
{
	struct file files[STACK_FILES + 1] = {0};
	const struct file *of[STACK_FRAMES];
	const size_t n = s->n_frames < STACK_FRAMES ? s->n_frames : STACK_FRAMES;
	size_t end = n;
	for (size_t i = 0; i < s->n_files && i < STACK_FILES; i++) {
		AUTO(free) char *path = xstrndup(s->files[i], STACK_PATH_MAX - 1);
		file_open(&files[i], path);
	}
	for (size_t i = 0; i < n; i++) {
		of[i] = &files[s->frames[i].file < STACK_FILES ? s->frames[i].file : STACK_FILES];
		if (!of[i]->is_ours && !of[i]->is_runtime)
			end = i + 1; /* How inboxd has called the handler is of no interest. */
	}
	struct printer p = {lines, top};
	size_t first = 0; /* The frames of Go's scheduler are left out. */
	for (size_t i = 0; first == 0 && i + 1 < end; i++)
		first = is_preemption(of[i], s->frames[i].address) ? i + 1 : 0;
	/* A preempted function is at its return address, and not in a call before that. */
	for (size_t i = first; i < end; i++)
		print_frame(&p, of[i], s->frames[i].address + (i == first && first != 0));
	for (size_t i = 0; i < STACK_FILES; i++)
		dwfl_end(files[i].dwfl);
}
