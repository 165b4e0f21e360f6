/* SPDX-License-Identifier: MIT */
/* `inboxctl init` lets a framework's adapter describe an application, and prints a configuration.
 */
#include "ctl/ctl.h"

#include "base/fd.h"
#include "base/json.h"
#include "config/scalar.h"
#include "ctl/init/config.h"
#include "ctl/init/plugin.h"

#include <errno.h>
#include <libgen.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum { OUTPUT_MAX = 16 << 20 };

struct init {
	struct ctl ctl;
	struct init_choices choices;
};

static const struct framework {
	const char *name, *example;
	const char *interpreter, *interpreters; /* The pattern matches other versions. */
	const char *installed, *in_source, *script;
} frameworks[] = {
	{"celery", "celery -A shop worker", "python3", "python*", "inboxd/python", "python",
		"inboxd/celery/init.py"},
	{"symfony", "php bin/console messenger:consume async", "php", "php*", "php/Inboxd", "php",
		"Symfony/init.php"},
	{"nestjs", "node dist/main.js", "node", "node", "nodejs/inboxd", "node", "bin/init.js"},
};

/* The adapters are found from this program, in an installation or in a build directory. */
static char *find_script(const struct ctl *ctl, const struct framework *f)
{
	AUTO(free) char *self = realpath("/proc/self/exe", NULL);
	const char *here = dirname(self);
	AUTO(free) char *installed = xasprintf("%s/../share/%s/%s", here, f->installed, f->script);
	AUTO(free) char *in_source =
		xasprintf("%s/../../src/adapters/%s/%s", here, f->in_source, f->script);
	const char *script = access(installed, R_OK) == 0 ? installed : in_source;
	char *path = realpath(script, NULL);
	if (path == NULL)
		ctl_fail(ctl, EX_UNAVAILABLE, "the adapter %s is missing: reinstall inboxd",
			installed);
	return path;
}

/* The output goes to a file, because a child of the application could keep a pipe open. */
static void run_adapter(const struct ctl *ctl, char **argv, struct buf *ret_output)
{
	AUTO(fd) int output = memfd_create("application", MFD_CLOEXEC);
	posix_spawn_file_actions_t actions;
	struct err err;
	pid_t pid;
	int status = 0;
	(void)posix_spawn_file_actions_init(&actions);
	int error = posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
	if (error == 0)
		error = posix_spawnp(&pid, argv[0], &actions, NULL, argv, environ);
	(void)posix_spawn_file_actions_destroy(&actions);
	if (error != 0)
		ctl_fail(ctl, EX_NOINPUT, "cannot start %s: %s", argv[0], strerror(error));
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	if (status != 0)
		ctl_fail(ctl, EX_CONFIG,
			"no configuration was printed; run this in the directory and with the "
			"environment of the application's own worker");
	(void)lseek(output, 0, SEEK_SET);
	if (fd_read_all(output, OUTPUT_MAX, ret_output, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
}

static struct bytes find_description(const struct ctl *ctl, struct buf *output)
{
	struct json kind;
	for (char *rest = UNCONST(buf_str(output)); rest != NULL;) {
		const struct bytes line = bytes_str(strsep(&rest, "\n"));
		if (json_find(line, "/inboxd", &kind) && bytes_match(kind.raw, "\"application\""))
			return line;
	}
	ctl_fail(ctl, EX_CONFIG,
		"the application has ended without reporting its settings: does this command start "
		"its worker?");
}

/* The shell has created the file by its umask.  A group that was chosen for it keeps its rights. */
static void make_output_private(const struct ctl *ctl)
{
	struct stat st;
	if (fstat(STDOUT_FILENO, &st) != 0 || !S_ISREG(st.st_mode))
		return;
	const mode_t others = st.st_gid == getegid() ? S_IRWXG | S_IRWXO : S_IRWXO;
	if ((st.st_mode & others) != 0 &&
		fchmod(STDOUT_FILENO, st.st_mode & ACCESSPERMS & ~others) != 0)
		ctl_fail(ctl, EX_CANTCREAT,
			"other users could read the passwords in the output file, and its mode "
			"cannot "
			"be changed (%s): write to a file of your own",
			strerror(errno));
}

static void print_config(const struct init *o, char **command, struct json application)
{
	AUTO(buf) struct buf config = {0}, questions = {0}, answers = {0};
	AUTO(init_variables) struct init_variables variables = {0};
	struct init_shape shape;
	struct err err;
	if (init_variables_find(&variables, application, &err) != RC_OK)
		ctl_fail(&o->ctl, EX_CONFIG, "%s", err.text);
	if (!init_choose(application, &o->choices, &shape, &questions, &answers)) {
		buf_add_str(&answers, " --");
		init_add_words(&answers, (const char *const *)command);
		(void)fprintf(stderr,
			"inboxctl init: inboxd cannot copy this worker, so please choose.\n%s\n"
			"For example:\n  inboxctl init %s%s\n",
			buf_str(&questions), o->ctl.verb, buf_str(&answers));
		ctl_exit(&o->ctl, EX_USAGE);
	}
	init_config_write(application, &shape, &variables, &config);
	ctl_write(buf_bytes(&config));
}

static int run(struct ctl *ctl)
{
	const struct init *o = (const struct init *)ctl;
	const struct framework *f = frameworks;
	while (strcmp(f->name, ctl->verb) != 0)
		f++;
	char **command = ctl->operands;
	if (o->choices.processes > INIT_WORKERS_MOST ||
		(o->choices.processes != 0 && o->choices.one_at_a_time))
		ctl_fail(ctl, EX_USAGE,
			"give either --one-at-a-time, or --processes with at most %d",
			INIT_WORKERS_MOST);
	if (command[0] == NULL || command[0][0] == '-')
		ctl_fail(ctl, EX_USAGE,
			"init takes a framework and the usual command of its worker, as in: "
			"inboxctl init %s -- %s",
			f->name, f->example);
	const char *slash = strrchr(command[0], '/');
	const bool is_interpreter =
		bytes_match(bytes_str(slash != NULL ? slash + 1 : command[0]), f->interpreters);
	AUTO(free) char *script = find_script(ctl, f);
	AUTO(free) char **argv = xcalloc((size_t)ctl->n_operands + 3, sizeof *argv);
	argv[0] = is_interpreter ? command[0] : UNCONST(f->interpreter);
	argv[1] = script;
	for (size_t i = 0; command[i] != NULL; i++)
		argv[i + 2] = command[i];

	AUTO(buf) struct buf output = {0};
	make_output_private(ctl);
	run_adapter(ctl, argv, &output);
	print_config(o, command, (struct json){JSON_OBJECT, find_description(ctl, &output)});
	return EX_OK;
}

static int start_plugin(struct ctl *ctl)
{
	if (ctl->n_operands > 1 || (ctl->n_operands == 1 && ctl->operands[0][0] == '-'))
		ctl_fail(ctl, EX_USAGE,
			"init %s takes the name of the plugin, which becomes a directory",
			ctl->verb);
	return init_plugin(ctl, ctl->verb, ctl->n_operands == 1 ? ctl->operands[0] : NULL);
}

static enum rc take_time(void *to, const char *option, const char *argument, struct err *err)
{
	uint64_t *ms = to;
	if (scalar_read(SCALAR_DURATION, argument, ms) != NULL || *ms == 0)
		return err_set(err, RC_REJECT, "--%s takes a time, such as 15m", option);
	return RC_OK;
}

#define TO(member) offsetof(struct init, choices.member)
#define FRAMEWORKS .verbs = "celery symfony nestjs"
static const struct ctl_option options[] = {
	{0, "one-at-a-time", NULL, "never run two messages at once", TO(one_at_a_time), FRAMEWORKS},
	{0, "processes", "N", "run so many processes for each queue", TO(processes),
		ctl_take_number, FRAMEWORKS},
	{0, "timeout", "TIME", "the time limit of a message, such as 15m", TO(timeout_ms),
		take_time, FRAMEWORKS},
	{0, "consumer-timeout", "TIME", "RabbitMQ's consumer_timeout, if that is not 30m",
		TO(consumer_timeout_ms), take_time, FRAMEWORKS},
};

const struct ctl_command ctl_init = {.name = "init",
	.operands = "celery|symfony|nestjs -- COMMAND … | c|c++|rust|go [NAME]",
	.summary = "Prints the configuration for an existing application, or starts a plugin",
	.details =
		"\n"
		"COMMAND is the usual command line of the application's worker.  The output has\n"
		"a consumer for each queue, and the application's passwords.  Where inboxd\n"
		"cannot copy the worker, init asks for options.\n"
		"\n"
		"  inboxctl init celery -- celery -A shop worker > inboxd.yaml\n"
		"\n"
		"With a language, it writes source, Makefile, configuration and a test of a\n"
		"plugin into the directory NAME.  Without NAME, it writes \"orders\" here.",
	.takes_command = true,
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.size = sizeof(struct init),
	.verbs = {{"celery", -1, "a command", run}, {"symfony", -1, "a command", run},
		{"nestjs", -1, "a command", run}, {"c", -1, NULL, start_plugin},
		{"c++", -1, NULL, start_plugin}, {"rust", -1, NULL, start_plugin},
		{"go", -1, NULL, start_plugin}}};
