/* SPDX-License-Identifier: MIT */
#include "worker/state/process_state.h"

#include "unit.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* As any user: root would enter every directory. */
static int begin_and_restore_in(const char *directory)
{
	static struct process_state state;
	if (chdir(directory) != 0 || chmod(directory, 0) != 0 ||
		(geteuid() == 0 && setuid(65534) != 0) || chdir(".") == 0)
		return 1;
	process_state_begin(&state, -1);
	return process_state_restore(&state) ? 0 : 2;
}

START_TEST(a_directory_that_cannot_be_entered_costs_no_worker)
{
	char directory[] = "/tmp/inboxd-unit-XXXXXX";
	int status = -1;
	ck_assert_ptr_nonnull(mkdtemp(directory));
	pid_t child = fork();
	if (child == 0)
		_exit(begin_and_restore_in(directory));
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(rmdir(directory), 0);
	ck_assert_int_eq(status, 0);
}
END_TEST

UNIT_SUITE("worker/process_state", a_directory_that_cannot_be_entered_costs_no_worker)
