/* SPDX-License-Identifier: MIT */
/* Tests the texts of libcurl by which the handler http knows that its certificate was refused. */
#include "handlers/http/tls.c" /* NOLINT(bugprone-suspicious-include): no library has it */

#include "unit.h"

START_TEST(only_an_alert_about_the_certificate_is_a_refusal)
{
	static const struct {
		const char *error;
		bool is_refusal;
	} rows[] = {
		{"SSL routines::tlsv1 alert unknown ca", true},
		{"SSL routines::tlsv1 alert access denied", true},
		{"SSL routines::sslv3 alert bad certificate", true},
		{"SSL routines::sslv3 alert unsupported certificate", true},
		{"SSL routines::tlsv13 alert certificate required", true},
		{"SSL routines::sslv3 alert certificate expired", true},
		{"SSL routines::tlsv1 alert internal error", false},
		{"SSL certificate problem: certificate has expired", false},
		{"Connection reset by peer", false},
		{"", false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		ck_assert_msg(
			tls_is_refusal(rows[i].error) == rows[i].is_refusal, "%s", rows[i].error);
}
END_TEST

UNIT_SUITE("handlers/http_tls", only_an_alert_about_the_certificate_is_a_refusal)
