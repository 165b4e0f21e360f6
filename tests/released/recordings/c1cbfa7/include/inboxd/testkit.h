/* SPDX-License-Identifier: MIT */
/* inboxd/testkit.h - tells tests that include this header what to use in its place. */
#ifndef __clang_analyzer__ /* clang-tidy cannot pass over an error */
/* clang-format off */
/* cppcheck-suppress preprocessorErrorDirective */
#error "inboxd has no test kit. Test a handler with `inboxctl try`, see inboxd-handler(7). For an existing test, keep a copy of handler.h and testkit.h of the inboxd that it was written for (commit 6a8179b, src/include/inboxd/) in a directory inboxd/ of your project, and name the directory above it first with -I. Handlers that are built with these copies run with this inboxd."
/* clang-format on */
#endif
