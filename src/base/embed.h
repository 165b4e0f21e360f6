/* SPDX-License-Identifier: MIT */
/* Files that are part of the program. */
#ifndef INBOXD_BASE_EMBED_H
#define INBOXD_BASE_EMBED_H

/* Defines `const char name[]`: the content of a file, and a NUL at `name_end`.  The Makefile must
 * make the object depend on the file. */
#define EMBED(name, path)                                 \
	__asm__(".pushsection .rodata\n"                  \
		".global " #name ", " #name "_end\n"      \
		".hidden " #name "\n" #name ":\n"         \
		".incbin \"" path "\"\n"                  \
		".hidden " #name "_end\n" #name "_end:\n" \
		".byte 0\n"                               \
		".popsection\n");                         \
	extern __attribute__((visibility("hidden"))) const char(name)[], name##_end[]

#endif
