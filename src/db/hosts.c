/* SPDX-License-Identifier: MIT */
/* Reads and reorders the hosts of a conninfo.  libpq has three lists with commas for them: host,
 * hostaddr and port.  A single port holds for all hosts. */
#include "db/internal.h"

#include "base/fd.h"
#include "base/pg_port.h"

#include <string.h>

static const char *value_of(const PQconninfoOption *options, const char *keyword)
{
	for (const PQconninfoOption *o = options; o != NULL && o->keyword != NULL; o++)
		if (strcmp(o->keyword, keyword) == 0 && o->val != NULL)
			return o->val;
	return "";
}

static size_t count_elements(const char *list)
{
	size_t n = 1;
	for (; *list != '\0'; list++)
		n += *list == ',';
	return n;
}

/* An index beyond the end continues at the beginning. */
static struct bytes element_at(const char *list, size_t i)
{
	for (i %= count_elements(list); i != 0; i--)
		list += strcspn(list, ",") + 1;
	return bytes_of(list, strcspn(list, ","));
}

char *db_rotate_list(const char *conninfo, const char *keyword, uint32_t n)
{
	if (n == 0)
		return NULL;
	PQconninfoOption *given = PQconninfoParse(conninfo, NULL), *defaults = PQconndefaults();
	const char *list = value_of(given, keyword);
	if (list[0] == '\0')
		list = value_of(defaults, keyword);
	const char *first = (const char *)element_at(list, n).data;
	char *rotated =
		first != list ? xasprintf("%s,%.*s", first, (int)(first - list - 1), list) : NULL;
	PQconninfoFree(given);
	PQconninfoFree(defaults);
	return rotated;
}

void db_conn_add_addresses(const struct db_conn *c, struct buf *own, struct buf *all)
{
	PQconninfoOption *options = PQconninfo(c->pg);
	const char *hosts = value_of(options, "host"), *ports = value_of(options, "port");
	if (hosts[0] == '\0')
		hosts = value_of(options, "hostaddr");
	if (hosts[0] == '\0')
		hosts = PQhost(c->pg);
	buf_addf(own, "%s:%s", PQhost(c->pg), pg_port_of(PQport(c->pg)));
	buf_add_str(all, buf_str(own));
	for (size_t i = 0; i < count_elements(hosts); i++) {
		const struct bytes host = element_at(hosts, i), given = element_at(ports, i);
		AUTO(free) char *port = xstrndup((const char *)given.data, given.size);
		AUTO(free) char *each = xasprintf(
			"%.*s:%s", (int)host.size, (const char *)host.data, pg_port_of(port));
		if (strcmp(each, buf_str(own)) != 0)
			buf_addf(all, ",%s", each);
	}
	PQconninfoFree(options);
}
