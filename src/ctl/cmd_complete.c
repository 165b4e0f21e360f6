/* SPDX-License-Identifier: MIT */
/* inboxctl complete: what may come next in a command line, from the tables of the commands.  The
 * scripts for bash and zsh in conf/completion/ call it. */
#include "ctl/ctl.h"

#include <string.h>

#include "base/fd.h"

/* What the words before the cursor have said. */
struct line {
	const struct ctl_command *command;
	const struct ctl_verb *verb;     /* NULL: it is still to come */
	const struct ctl_option *option; /* whose argument is next; or NULL */
	int n_operands;
	const char *config_path;
};

static const struct ctl_option *find_option(const struct ctl_command *command, const char *word)
{
	const struct ctl_option *options[CTL_OPTIONS_MAX];
	size_t n = ctl_list_options(command, options);
	for (size_t i = 0; i < n; i++)
		if (word[1] == '-' ? strcmp(word + 2, options[i]->name) == 0
				   : word[1] == options[i]->letter && word[2] == '\0')
			return options[i];
	return NULL;
}

static void read_word(struct line *l, const char *word)
{
	if (l->option != NULL) {
		if (l->option->to == offsetof(struct ctl, config_path))
			l->config_path = word;
		l->option = NULL;
	} else if (word[0] == '-' && word[1] != '\0') {
		const struct ctl_option *o = find_option(l->command, word);
		l->option = o != NULL && o->argument != NULL ? o : NULL;
	} else if (l->command->commands != NULL) {
		for (const struct ctl_command *const *c = l->command->commands; *c != NULL; c++)
			if (strcmp(word, (*c)->name) == 0)
				l->command = *c;
		l->verb = l->command->verbs[0].name == NULL ? l->command->verbs : NULL;
	} else if (l->verb == NULL) {
		for (const struct ctl_verb *v = l->command->verbs; v->name != NULL; v++)
			if (strcmp(word, v->name) == 0)
				l->verb = v;
	} else {
		l->n_operands++;
	}
}

static void offer(const char *begun, const char *word, const char *help)
{
	if (strncmp(word, begun, strlen(begun)) == 0)
		(void)printf("%s\t%s\n", word, help);
}

static void offer_options(const struct line *l, const char *begun)
{
	const struct ctl_option *options[CTL_OPTIONS_MAX];
	size_t n = ctl_list_options(l->command, options);
	for (size_t i = 0; i < n; i++) {
		const struct ctl_option *o = options[i];
		AUTO(free) char *word = xasprintf("--%s", o->name);
		if (o->verbs == NULL || l->verb == NULL || strstr(o->verbs, l->verb->name) != NULL)
			offer(begun, word, o->help);
	}
}

/* what: "consumer", "database" or "broker"; anything else has no names. */
static void offer_configured(const struct line *l, const char *begun, const char *what)
{
	AUTO(buf) struct buf ignored = {0};
	struct config *c = config_load_lazily(l->config_path, &ignored);
	if (c == NULL)
		return;
	for (size_t i = 0; strcmp(what, "consumer") == 0 && i < c->n_consumers; i++)
		offer(begun, c->consumers[i]->name, "");
	for (size_t i = 0; strcmp(what, "database") == 0 && i < c->n_databases; i++)
		offer(begun, c->databases[i]->name, "");
	for (size_t i = 0; strcmp(what, "broker") == 0 && i < c->n_brokers; i++)
		offer(begun, c->brokers[i]->name, "");
	config_free(c);
}

/* Returns false if the name of a file is wanted. */
static bool offer_next(const struct line *l, const char *begun)
{
	const struct ctl_option *o = l->option;
	if (o != NULL) {
		for (size_t i = 0; o->values != NULL && o->values[i] != NULL; i++)
			offer(begun, o->values[i], "");
		offer_configured(l, begun, o->name);
		return strcmp(o->argument, "FILE") != 0 && strcmp(o->argument, "DIR") != 0;
	}
	if (begun[0] == '-')
		offer_options(l, begun);
	else if (l->command->commands != NULL)
		for (const struct ctl_command *const *c = l->command->commands; *c != NULL; c++)
			offer(begun, (*c)->name, (*c)->summary);
	else if (l->verb == NULL)
		for (const struct ctl_verb *v = l->command->verbs; v->name != NULL; v++)
			offer(begun, v->name, "");
	else if (l->verb->takes_consumer && l->n_operands == 0)
		offer_configured(l, begun, "consumer");
	else
		return strstr(l->command->operands, "FILE") == NULL;
	return true;
}

static int run(struct ctl *ctl)
{
	struct line l = {.command = ctl->program, .config_path = ctl->config_path};
	const int last = ctl->n_operands - 1;
	for (int i = 0; i < last; i++)
		read_word(&l, ctl->operands[i]);
	return offer_next(&l, last >= 0 ? ctl->operands[last] : "") ? EX_OK : CTL_NO;
}

const struct ctl_command ctl_complete = {.name = "complete",
	.operands = "-- WORD...",
	.summary = "Completes the last word of a command line, for bash and zsh",
	.details =
		"\nEach line has a word, a tab and its help.  Exit code 1: complete a file name.",
	.size = sizeof(struct ctl),
	.verbs = {{NULL, -1, "words", run}}};
