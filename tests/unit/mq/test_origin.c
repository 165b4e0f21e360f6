/* SPDX-License-Identifier: MIT */
/* What a consumer remembers of its broker. */
#include "unit.h"

#include "mq/internal.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

static struct mq_place origin_of(const char *cluster_name, char *uris[], size_t n)
{
	const struct config_broker broker = {.uris = {.items = uris, .n = n}};
	amqp_table_entry_t entry = {.key = mq_amqp_bytes(bytes_str("cluster_name")),
		.value = {.kind = AMQP_FIELD_KIND_UTF8,
			.value.bytes = mq_amqp_bytes(bytes_str(cluster_name))}};
	const amqp_table_t properties = {.num_entries = 1, .entries = &entry};
	struct mq_place place = {.address = "x"};
	mq_find_origin(&broker, &properties, &place);
	return place;
}

START_TEST(a_name_that_was_given_to_the_cluster_is_told_from_that_of_a_node)
{
	char a[] = "amqp://u:p@a/v", b[] = "amqps://b";
	char *uris[] = {a, b};
	struct mq_place named = origin_of("shop", uris, 2);
	ck_assert_str_eq(named.cluster, "shop");
	ck_assert_str_eq(named.places, "a:5672 b:5671");
	struct mq_place unnamed = origin_of("rabbit@a", uris, 2);
	ck_assert_str_eq(unnamed.cluster, "");
	ck_assert_str_eq(unnamed.places, "rabbit@a a:5672 b:5671");
}
END_TEST

START_TEST(the_loopback_address_is_another_one_on_every_host)
{
	char host[256] = "", expected[600], a[] = "amqp://localhost", b[] = "amqp://127.0.0.1:5673";
	char *uris[] = {a, b};
	(void)gethostname(host, sizeof host - 1);
	(void)snprintf(expected, sizeof expected, "%s:5672 %s:5673", host, host);
	ck_assert_str_eq(origin_of("shop", uris, 2).places, expected);
}
END_TEST

UNIT_SUITE("mq/origin", a_name_that_was_given_to_the_cluster_is_told_from_that_of_a_node,
	the_loopback_address_is_another_one_on_every_host)
