/* SPDX-License-Identifier: MIT */
/* Headers of ELF files, read as far as their sizes go. */
#include "host/load/object.h"

#include <elf.h>
#include <inttypes.h>
#include <link.h>

#ifndef EM_LOONGARCH /* glibc 2.36 has it. */
#define EM_LOONGARCH 258
#endif

/* This machine's own class; files of the other one are refused before their headers are read. */
typedef ElfW(Ehdr) ehdr;
typedef ElfW(Phdr) phdr;

static const char *machine_name(uint16_t machine)
{
	static const struct {
		uint16_t machine;
		const char *name;
	} names[] = {{EM_386, "i386"}, {EM_X86_64, "x86-64"}, {EM_ARM, "arm"},
		{EM_AARCH64, "aarch64"}, {EM_PPC64, "ppc64"}, {EM_S390, "s390"},
		{EM_RISCV, "riscv"}, {EM_MIPS, "mips"}, {EM_LOONGARCH, "loongarch"}};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (names[i].machine == machine)
			return names[i].name;
	return "an unknown machine";
}

/* The header of the running program, which the linker defines. */
extern const ehdr __ehdr_start __attribute__((visibility("hidden")));

static enum rc check_kind(struct bytes file, struct err *err)
{
	const ehdr *ours = &__ehdr_start;
	ehdr e;
	if (file.size == 0)
		return err_set(err, RC_FATAL, "it is empty");
	if (file.size < SELFMAG || memcmp(file.data, ELFMAG, SELFMAG) != 0)
		return err_set(err, RC_FATAL,
			"it is not a shared object (no ELF file): compile the handler with cc "
			"-shared -fPIC");
	if (file.size < sizeof e)
		return err_set(err, RC_FATAL,
			"the file is truncated: it has %zu bytes, expected at least %zu; copy it "
			"again",
			file.size, sizeof e);
	memcpy(&e, file.data, sizeof e);
	if (e.e_machine != ours->e_machine || e.e_ident[EI_CLASS] != ours->e_ident[EI_CLASS] ||
		e.e_ident[EI_DATA] != ours->e_ident[EI_DATA])
		return err_set(err, RC_FATAL,
			"it is built for %s (%s bit, %s-endian, ELF machine %u), this is %s: "
			"compile it for this machine",
			machine_name(e.e_machine), e.e_ident[EI_CLASS] == ELFCLASS64 ? "64" : "32",
			e.e_ident[EI_DATA] == ELFDATA2LSB ? "little" : "big", e.e_machine,
			machine_name(ours->e_machine));
	if (e.e_type != ET_DYN)
		return err_set(err, RC_FATAL,
			"it is %s, not a shared object: link it with cc -shared",
			e.e_type == ET_REL            ? "an object file"
				: e.e_type == ET_EXEC ? "a program"
				: e.e_type == ET_CORE ? "a core dump"
						      : "an ELF file of unknown type");
	return RC_OK;
}

static uint64_t end_of(uint64_t offset, uint64_t size)
{
	return offset + size >= offset ? offset + size : UINT64_MAX;
}

enum rc object_check(struct bytes file, struct err *err)
{
	ehdr e;
	bool is_dynamic = false;
	if (check_kind(file, err) != RC_OK)
		return err->rc;
	memcpy(&e, file.data, sizeof e);
	if (e.e_phnum == 0 || e.e_phentsize != sizeof(phdr))
		return err_set(
			err, RC_FATAL, "its ELF headers are damaged: build or copy it again");
	/* Linkers write the section headers last. */
	uint64_t end = end_of(e.e_shoff, (uint64_t)e.e_shnum * e.e_shentsize);
	uint64_t headers_end = end_of(e.e_phoff, e.e_phnum * sizeof(phdr));
	if (end < headers_end)
		end = headers_end;
	for (uint16_t i = 0; end <= file.size && i < e.e_phnum; i++) {
		phdr p;
		memcpy(&p, file.data + e.e_phoff + i * sizeof p, sizeof p);
		is_dynamic = is_dynamic || p.p_type == PT_DYNAMIC;
		if (end < end_of(p.p_offset, p.p_filesz))
			end = end_of(p.p_offset, p.p_filesz);
	}
	if (end > file.size)
		return err_set(err, RC_FATAL,
			"the file is truncated: it has %zu bytes, expected at least %" PRIu64
			"; copy it again",
			file.size, end);
	if (!is_dynamic)
		return err_set(
			err, RC_FATAL, "it cannot be loaded at run time: link it with cc -shared");
	return RC_OK;
}
