/* SPDX-License-Identifier: MIT */
/* Matches the reply texts of RabbitMQ 3 and 4 that inboxd depends on. */
#include "mq/classify.h"

#include <stdio.h>
#include <stdlib.h>

#include "mq/rabbitmq.h"

enum mq_cause mq_cause_of(uint16_t code, const char *text)
{
	if (strstr(text, "arg '" MQ_LEADER_LOCATOR "'") != NULL)
		return MQ_CAUSE_LEADER_LOCATOR;
	if (code == AMQP_PRECONDITION_FAILED && strstr(text, MQ_CLASSIC_ONLY) != NULL)
		return MQ_CAUSE_NOT_CLASSIC;
	if (strstr(text, "consumers per channel") != NULL)
		return MQ_CAUSE_CONSUMER_MAX;
	if (strstr(text, MQ_STREAM_OFFSET) != NULL)
		return MQ_CAUSE_NOT_STREAM;
	if (strstr(text, MQ_QUEUE_TYPE) != NULL)
		return MQ_CAUSE_QUEUE_TYPE;
	return strstr(text, "invalid arg '") != NULL ? MQ_CAUSE_ARGUMENT : MQ_CAUSE_OTHER;
}

static enum mq_setting_kind kind_of(const char *name, const char *type)
{
	if (strcmp(name, "durable") == 0)
		return MQ_SETTING_DURABLE;
	if (strcmp(name, "auto_delete") == 0)
		return MQ_SETTING_AUTO_DELETE;
	if (strstr(type, "str") != NULL) /* The AMQP field type is longstr or shortstr. */
		return MQ_SETTING_STRING;
	return strcmp(type, "bool") == 0 ? MQ_SETTING_BOOL : MQ_SETTING_INTEGER;
}

/* The text is: "inequivalent arg 'NAME' for queue … but current is the value 'VALUE' of type
 * 'TYPE'", or for some settings "… but current is 'VALUE'". */
bool mq_differing_setting(const char *text, struct mq_setting *ret)
{
	struct mq_setting s = {0};
	char type[32] = "str";
	const char *current = strstr(text, " but current is ");
	const char *begin = current != NULL ? strchr(current, '\'') : NULL;
	if (sscanf(text, "PRECONDITION_FAILED - inequivalent arg '%63[^']'", s.name) != 1 ||
		begin == NULL || begin[1] == '\0' || text[strlen(text) - 1] != '\'')
		return false;
	const char *end = strstr(++begin, "' of type '");
	if (end != NULL)
		(void)sscanf(end, "' of type '%31[^']'", type);
	else
		end = strrchr(begin, '\'');
	(void)snprintf(s.value, sizeof s.value, "%.*s", (int)(end - begin), begin);
	s.kind = kind_of(s.name, type);
	s.number = strcmp(s.value, "true") == 0 ? 1 : strtoll(s.value, NULL, 10);
	*ret = s;
	return true;
}
