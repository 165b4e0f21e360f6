/* SPDX-License-Identifier: MIT */
/* Command line to role. */
#include "base/fd.h"
#include "base/log_readable.h"
#include "base/version.h"
#include "check/check.h"
#include "check/schema.h"
#include "config/config.h"
#include "config/service.h"
#include "dev/dev.h"
#include "plugin/tools.h"
#include "stats/warnings.h"
#include "supervisor/probe.h"
#include "supervisor/roles.h"
#include "supervisor/supervisor.h"

#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sysexits.h>

static const char usage[] =
	"usage: inboxd [-c FILE]              run\n"
	"       inboxd [-c FILE] --dev        run for development: migrate, log readably,\n"
	"                                     and restart programs when their files change\n"
	"       inboxd [-c FILE] --check      check configuration and handlers\n"
	"                        --connect    ... and log in to brokers and databases\n"
	"                        --quiet      ... and print errors only\n"
	"                        --reload     both, for what a reload would change\n"
	"       inboxd [-c FILE] --print-config\n"
	"                                     the effective configuration, secrets masked\n"
	"       inboxd [-c FILE] --print-schema\n"
	"                                     a JSON Schema of the configuration, for editors\n"
	"       inboxd --version | --help\n"
	"FILE is " INBOXD_SYSCONFDIR "/inboxd/inboxd.yaml unless given\n";

struct options {
	const char *config;
	const char *role, *unit, *handler; /* copies, because a role's arguments are erased: ps
					      shows its title alone */
	unsigned long index;
	int dev, check, connect, reload, quiet, starting, first, print_config, print_schema;
};

/* Mapped, not read: other roles share the file and its offset. */
static struct config *inherited_config(void)
{
	AUTO(buf) struct buf errors = {0};
	struct config *config = NULL;
	struct stat st;
	size_t size = fstat(ROLE_CONFIG_FD, &st) == 0 ? (size_t)st.st_size : 0;
	void *text = mmap(NULL, size, PROT_READ, MAP_PRIVATE, ROLE_CONFIG_FD, 0);
	if (text != MAP_FAILED) {
		config = config_parse("inherited configuration", bytes_of(text, size), &errors);
		(void)munmap(text, size);
	}
	if (config != NULL)
		service_read_directory(config);
	(void)fputs(buf_str(&errors), stderr);
	(void)close(ROLE_CONFIG_FD);
	return config;
}

static int run_role(const struct options *o)
{
	struct stats *stats = NULL;
	struct err err;
	int code = EX_SOFTWARE;
	const struct role *role = role_find(o->role);
	struct config *config = inherited_config();
	if (role == NULL || config == NULL)
		return EX_CONFIG;

	log_init(config->log_level, config->log_format);
	const struct config_consumer *consumer = config_find_consumer(config, o->unit);
	log_set_role(role->name, consumer != NULL ? o->unit : NULL);
	if (stats_map(ROLE_STATS_FD, true, &stats, &err) == RC_OK) {
		(void)fcntl(ROLE_CHANNEL_FD, F_SETFD, FD_CLOEXEC);
		(void)fcntl(ROLE_WAKE_FD, F_SETFD, FD_CLOEXEC);
		(void)fcntl(ROLE_HANDLER_FD, F_SETFD, FD_CLOEXEC);
		(void)fcntl(ROLE_SPANS_FD, F_SETFD, FD_CLOEXEC);
		(void)close(ROLE_STATS_FD);
		const struct role_start start = {
			.config = config,
			.consumer = consumer,
			.handler = o->handler,
			.stats = stats,
			.slot = stats_slot_take(stats, role->counters, o->unit, (uint32_t)o->index),
		};
		if (start.slot != NULL) {
			warnings_begin(stats, start.slot);
			code = role->run(&start);
			warnings_end();
		}
	}
	stats_unmap(stats);
	config_free(config);
	return code;
}

static int run_probe(const struct options *o)
{
	struct config *config = inherited_config();
	if (config == NULL)
		return EX_CONFIG;
	log_init(config->log_level, config->log_format);
	log_set_role(PROBE_ROLE, o->unit);
	(void)fcntl(ROLE_HANDLER_FD, F_SETFD, FD_CLOEXEC);
	const struct config_consumer *consumer = config_find_consumer(config, o->unit);
	struct handler_copies copies = role_handlers(consumer, o->handler);
	const int code = check_programs(consumer, &copies, ROLE_CHANNEL_FD);
	config_free(config);
	return code;
}

static int run_report(void)
{
	struct crash_report *report = crash_report_map(ROLE_REPORT_FD);
	if (report == NULL)
		return EX_OSERR;
	crash_describe(report);
	return EX_OK;
}

static int print_config(const char *path)
{
	AUTO(buf) struct buf errors = {0}, text = {0};
	struct config *config = config_load(path, &errors);
	if (config == NULL) {
		(void)fputs(buf_str(&errors), stderr);
		return EX_CONFIG;
	}
	config_print(config, CONFIG_FOR_PEOPLE, NULL, &text);
	config_free(config);
	return fd_write_all(STDOUT_FILENO, text.data, text.size) ? EX_OK : EX_IOERR;
}

/* With the handlers that the configuration finds, or if it cannot be read, the installed ones. */
static int print_schema(const char *path)
{
	AUTO(buf) struct buf errors = {0}, text = {0};
	char *directory = (char[]){INBOXD_HANDLERDIR};
	const struct string_list installed = {.items = &directory, .n = 1};
	struct config *config = config_load(path, &errors);
	schema_print(config != NULL ? &config->handler_directories : &installed, &text);
	config_free(config);
	return fd_write_all(STDOUT_FILENO, text.data, text.size) ? EX_OK : EX_IOERR;
}

static bool parse(int argc, char **argv, struct options *o)
{
	const struct option options[] = {
		{"config", required_argument, NULL, 'c'},
		{"dev", no_argument, &o->dev, 1},
		{"check", no_argument, &o->check, 1},
		{"connect", no_argument, &o->connect, 1},
		{"reload", no_argument, &o->reload, 1},
		{"quiet", no_argument, &o->quiet, 1},
		/* With one value for both, getopt takes `--print` for the first. */
		{"print-config", no_argument, NULL, 'p'},
		{"print-schema", no_argument, NULL, 'p'},
		{"starting", no_argument, &o->starting, 1},
		{"first", no_argument, &o->first, 1},
		{"role", required_argument, NULL, 'r'},
		{"unit", required_argument, NULL, 'n'},
		{"index", required_argument, NULL, 'i'},
		{"handler", required_argument, NULL, 'f'},
		{"version", no_argument, NULL, 'V'},
		{"help", no_argument, NULL, 'h'},
		{NULL, 0, NULL, 0},
	};
	int option, index = 0, n_configs = 0;
	while ((option = getopt_long(argc, argv, "c:hV", options, &index)) != -1) {
		switch (option) {
		case 0:
			break;
		case 'c':
			if (n_configs++ == 0) {
				o->config = optarg;
			} else if (!config_add_later_file(optarg)) {
				(void)fputs("inboxd: -c is given too often\n", stderr);
				return false;
			}
			break;
		case 'p':
			if (strcmp(options[index].name, "print-config") == 0)
				o->print_config = 1;
			else
				o->print_schema = 1;
			break;
		case 'r':
			o->role = xstrdup(optarg);
			break;
		case 'n':
			o->unit = xstrdup(optarg);
			break;
		case 'i':
			o->index = strtoul(optarg, NULL, 10);
			break;
		case 'f':
			o->handler = xstrdup(optarg);
			break;
		case 'V':
			(void)puts("inboxd " INBOXD_VERSION);
			exit(EX_OK);
		case 'h':
			(void)fputs(usage, stdout);
			exit(EX_OK);
		default:
			return false;
		}
	}
	if (optind < argc)
		(void)fprintf(stderr,
			"inboxd: \"%s\" is no option; perhaps `inboxctl %s` is meant\n",
			argv[optind], argv[optind]);
	else if ((o->connect || o->reload) && !o->check)
		(void)fprintf(stderr, "inboxd: --%s is only there for --check: give both\n",
			o->connect ? "connect" : "reload");
	else if (o->dev && (o->check || o->print_config || o->print_schema))
		(void)fputs("inboxd: --dev runs the daemon, and takes only -c\n", stderr);
	else
		return true;
	return false;
}

int main(int argc, char **argv)
{
	/* Its copies of arguments live as long as the process. */
	static struct options o = {
		.config = INBOXD_SYSCONFDIR "/inboxd/inboxd.yaml", .unit = "", .handler = ""};
	(void)prctl(PR_SET_NAME, "inboxd"); /* "exe" where we were started by /proc/self/exe */
	if (!parse(argc, argv, &o)) {
		(void)fputs(usage, stderr);
		return EX_USAGE;
	}
	if (o.dev)
		log_set_interactive(log_readable);
	if (o.role != NULL) {
		for (int i = 1; i < argc; i++)
			memset(argv[i], 0, strlen(argv[i]));
		(void)tools_end_preload();
		if (strcmp(o.role, REPORT_ROLE) == 0)
			return run_report();
		return strcmp(o.role, PROBE_ROLE) == 0 ? run_probe(&o) : run_role(&o);
	}
	if (o.check && o.starting)
		return check_for_start(o.config, o.first != 0);
	if (o.check && o.reload)
		return check_for_reload(o.config);
	if (o.check)
		return check_main(o.config, o.connect != 0, o.quiet != 0);
	if (o.print_config)
		return print_config(o.config);
	if (o.print_schema)
		return print_schema(o.config);
	if (o.dev)
		return o.starting ? dev_prepare(o.config) : dev_main(o.config);
	return supervisor_main(o.config, false);
}
