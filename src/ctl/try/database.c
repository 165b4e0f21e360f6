/* SPDX-License-Identifier: MIT */
/* Starts a private PostgreSQL for `inboxctl try`.  A keeper, which is no child of ours, stops the
 * server and removes its files when we close a socket, so it does that however we end. */
#include "ctl/try/try.h"

#include "base/clock.h"
#include "base/embed.h"
#include "base/fd.h"
#include "config/text.h"
#include "db/migrate.h"
#include "db/script.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { POLL_MS = 10, LOG_MAX = 1 << 20, LOG_SHOWN = 1500, SOCKET_DIRECTORY_MAX = 60 };

EMBED(wall_clock_library, "wall_clock.so");

/* ---- the programs ---------------------------------------------------------------------------- */

static bool has_server(const char *directory)
{
	AUTO(free) char *initdb = xasprintf("%s/initdb", directory);
	AUTO(free) char *postgres = xasprintf("%s/postgres", directory);
	return access(initdb, X_OK) == 0 && access(postgres, X_OK) == 0;
}

/* Distributions keep the server's programs out of PATH, in a directory for each version. */
static char *find_programs(void)
{
	AUTO(free) char *path = xstrdup(getenv("PATH") != NULL ? getenv("PATH") : "");
	const char *newest = NULL;
	glob_t found = {0};
	for (char *rest = path; rest != NULL;) {
		const char *directory = strsep(&rest, ":");
		if (directory[0] == '/' && has_server(directory))
			return xstrdup(directory);
	}
	(void)glob("{/usr/lib/postgresql/*,/usr/pgsql-*,/usr/local/pgsql}/bin", GLOB_BRACE, NULL,
		&found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		if (has_server(found.gl_pathv[i]) &&
			(newest == NULL || strverscmp(found.gl_pathv[i], newest) > 0))
			newest = found.gl_pathv[i];
	char *directory = newest != NULL ? xstrdup(newest) : NULL;
	globfree(&found);
	return directory;
}

/* ---- the keeper ------------------------------------------------------------------------------ */

static pid_t spawn(const char *programs, const char *directory, const char *const argv[])
{
	AUTO(free) char *path = xasprintf("%s/%s", programs, argv[0]);
	AUTO(free) char *library = xasprintf("LD_PRELOAD=%s/wall_clock.so", directory);
	AUTO(free) char *shift = xasprintf("INBOXD_CLOCK=%s/clock", directory);
	const char *const environment[] = {
		"LC_ALL=C", clock_shift != NULL ? library : NULL, shift, NULL};
	const char *arguments[16] = {path};
	const pid_t pid = fork();
	if (pid != 0)
		return pid;
	for (size_t i = 1; argv[i] != NULL; i++)
		arguments[i] = argv[i];
	(void)prctl(PR_SET_PDEATHSIG, SIGQUIT);
	(void)execve(path, UNCONST(arguments), UNCONST(environment));
	_exit(EX_UNAVAILABLE);
}

static bool has_ended(pid_t pid, int flags, int *ret_status)
{
	return pid < 0 || waitpid(pid, ret_status, flags) != 0;
}

/* PostgreSQL says in the last line of this file whether it takes connections. */
static bool is_ready(void)
{
	AUTO(buf) struct buf text = {0};
	struct err ignored;
	return fd_read_file("data/postmaster.pid", LOG_MAX, &text, &ignored) == RC_OK &&
		strstr(buf_str(&text), "\nready") != NULL;
}

/* Returns the server's pid, or 0. */
static pid_t start_server(const char *programs, const char *directory)
{
	int status = 1;
	const pid_t initdb = spawn(programs, directory,
		(const char *[]){"initdb", "-D", "data", "-U", "inboxd", "--auth=trust",
			"--no-sync", "--encoding=UTF8", "--no-locale", NULL});
	if (!has_ended(initdb, 0, &status) || status != 0)
		return 0;
	const pid_t server = spawn(programs, directory,
		(const char *[]){"postgres", "-D", "data", "-k", directory, "-F",
			"--listen_addresses=", "--shared_buffers=16MB", "--autovacuum=off",
			"--timezone=UTC", NULL});
	while (!is_ready()) {
		if (has_ended(server, WNOHANG, &status))
			return 0;
		(void)poll(NULL, 0, POLL_MS);
	}
	return server;
}

/* PostgreSQL refuses to run as root. */
static bool give_up_root(const char *directory)
{
	const struct passwd *user = geteuid() == 0 ? getpwnam("nobody") : NULL;
	return geteuid() != 0 ||
		(user != NULL && chown(directory, user->pw_uid, user->pw_gid) == 0 &&
			setgroups(0, NULL) == 0 && setgid(user->pw_gid) == 0 &&
			setuid(user->pw_uid) == 0);
}

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void)st, (void)type, (void)place;
	return remove(path);
}

/* Sends "+" when the server is ready, and otherwise "-" and the end of its log. */
_Noreturn static void keep(int socket, const char *programs, const char *directory)
{
	AUTO(buf) struct buf log = {0};
	struct err ignored;
	char byte;
	int status;
	(void)setsid();
	(void)dup2(socket, STDIN_FILENO);
	(void)fcntl(STDIN_FILENO, F_SETFD, FD_CLOEXEC);
	(void)close_range(STDOUT_FILENO, ~0u, 0);
	const bool is_inside = chdir(directory) == 0 && give_up_root(directory) &&
		open("log", O_WRONLY | O_CREAT | O_APPEND, 0600) == STDOUT_FILENO &&
		dup(STDOUT_FILENO) == STDERR_FILENO;
	const pid_t server = is_inside ? start_server(programs, directory) : 0;
	buf_add_str(&log, server != 0 ? "+" : "-");
	if (server == 0 && is_inside && fd_read_file("log", LOG_MAX, &log, &ignored) == RC_OK &&
		log.size > LOG_SHOWN)
		buf_consume(&log, log.size - LOG_SHOWN);
	(void)send(STDIN_FILENO, log.data, log.size, MSG_NOSIGNAL);
	while (recv(STDIN_FILENO, &byte, 1, 0) > 0)
		continue;
	if (server != 0 && kill(server, SIGQUIT) == 0)
		(void)has_ended(server, 0, &status);
	(void)nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
	_exit(EX_OK);
}

/* ---- the command ----------------------------------------------------------------------------- */

static int write_file(
	const struct ctl *ctl, const char *directory, const char *name, struct bytes content)
{
	AUTO(free) char *path = xasprintf("%s/%s", directory, name);
	const int fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || !fd_write_all(fd, content.data, content.size) || fchmod(fd, 0444) != 0)
		ctl_fail(ctl, EX_OSERR, "cannot write %s: %s", path, strerror(errno));
	return fd;
}

static void share_clock(
	const struct ctl *ctl, const char *directory, const struct clock_shift *shift)
{
	AUTO(fd) int file = write_file(ctl, directory, "clock", bytes_of(shift, sizeof *shift));
	(void)close(write_file(ctl, directory, "wall_clock.so",
		bytes_of(wall_clock_library,
			(size_t)(wall_clock_library_end - &wall_clock_library[0]))));
	void *shared = mmap(NULL, sizeof *shift, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	if (shared == MAP_FAILED)
		ctl_fail(ctl, EX_OSERR, "cannot map the clock: %s", strerror(errno));
	clock_shift = shared;
}

char *try_database_start(struct ctl *ctl, const struct clock_shift *shift)
{
	const char *given = getenv("TMPDIR");
	const bool fits = given != NULL && given[0] == '/' &&
		strlen(given) <= SOCKET_DIRECTORY_MAX && strpbrk(given, " :,'\"\\") == NULL &&
		geteuid() != 0;
	AUTO(free) char *directory = xasprintf("%s/inboxd-try-XXXXXX", fits ? given : "/tmp");
	AUTO(free) char *programs = find_programs();
	char answer[LOG_SHOWN + 2] = "";
	int ends[2];
	if (programs == NULL)
		ctl_fail(ctl, EX_UNAVAILABLE,
			"a private database needs PostgreSQL's initdb and postgres: install the "
			"package postgresql, or put their directory into PATH");
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0 ||
		mkdtemp(directory) == NULL)
		ctl_fail(ctl, EX_OSERR, "cannot make %s: %s", directory, strerror(errno));
	if (shift != NULL)
		share_clock(ctl, directory, shift);
	(void)fflush(NULL);
	const pid_t middle = fork();
	if (middle == 0 && fork() == 0)
		keep(ends[1], programs, directory);
	if (middle == 0)
		_exit(EX_OK);
	(void)has_ended(middle, 0, NULL);
	(void)close(ends[1]);
	ctl->keeper_fd = ends[0];
	if (recv(ends[0], answer, sizeof answer - 1, 0) != 1 || answer[0] != '+')
		ctl_fail(ctl, EX_UNAVAILABLE, "the PostgreSQL in %s does not start: %s", programs,
			answer[0] != '\0' ? answer + 1 : "");
	return xasprintf(
		"host=%s hostaddr='' port=5432 user=inboxd dbname=postgres sslmode=disable "
		"options=''",
		directory);
}

/* A line that begins with a backslash is for psql, as pg_dump writes some. */
static void drop_psql_lines(struct buf *script)
{
	for (char *line = UNCONST(buf_str(script)); line != NULL; line = strchr(line, '\n')) {
		line += *line == '\n';
		if (strncmp(line, "\\restrict ", 10) == 0 ||
			strncmp(line, "\\unrestrict ", 12) == 0)
			memset(line, ' ', strcspn(line, "\n"));
	}
}

/* In front of each object, pg_dump writes "-- Name: NAME; Type: TYPE; Schema: SCHEMA; Owner: …".
 * inboxd's schema exists already, and perhaps in a newer version than that of the dump. */
static void drop_dumped_schema(struct buf *script, const char *schema)
{
	static const char heading[] = "\n--\n-- Name: ";
	AUTO(free) char *inside = xasprintf("; Schema: %s; ", schema);
	AUTO(free) char *itself = xasprintf("%s; Type: SCHEMA; ", schema);
	for (char *at = strstr(buf_str(script), heading), *next; at != NULL; at = next) {
		const char *line = at + strlen(heading);
		next = strstr(line, heading);
		if (memmem(line, strcspn(line, "\n"), inside, strlen(inside)) != NULL ||
			strncmp(line, itself, strlen(itself)) == 0)
			memset(at, ' ', next != NULL ? (size_t)(next - at) : strlen(at));
	}
}

struct db_conn *try_database_log_in(
	const struct ctl *ctl, const struct config_database *database, bool is_bare)
{
	struct db_conn *db = NULL;
	struct err err;
	if (db_conn_open(database, "inboxctl try", (struct db_limits){.is_bare = is_bare}, &db,
		    &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	return db;
}

char *try_database_migrate(const struct ctl *ctl, const struct config_database *database)
{
	struct db_conn *db = try_database_log_in(ctl, database, false);
	char *schema = xstrdup(db_conn_schema_name(db));
	struct err err;
	struct migrate_result applied;
	if (migrate_run(db, &(struct migrate_order){.schema = schema}, &applied, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	db_conn_close(db);
	return schema;
}

void try_database_run(const struct ctl *ctl, const struct config_database *database,
	const char *schema, const char *path, struct bytes content)
{
	AUTO(buf) struct buf script = {0};
	struct script_progress quiet = {.since_ms = clock_ms()};
	struct db_conn *db = try_database_log_in(ctl, database, true);
	struct err err;
	if (!text_decode(content, &script) || memchr(script.data, '\0', script.size) != NULL)
		ctl_fail(ctl, EX_DATAERR, "%s is not a text file in UTF-8", path);
	drop_psql_lines(&script);
	drop_dumped_schema(&script, schema);
	if (script_run(db, "SET default_transaction_read_only = off", "", &quiet, &err) != RC_OK ||
		script_run(db, buf_str(&script), "", &quiet, &err) != RC_OK)
		ctl_fail(ctl, EX_DATAERR, "%s: %s", path, err_words(&err));
	db_conn_close(db);
}
