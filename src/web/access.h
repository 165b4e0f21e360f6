/* SPDX-License-Identifier: MIT */
/* Who may use the page. */
#ifndef INBOXD_WEB_ACCESS_H
#define INBOXD_WEB_ACCESS_H

#include "config/config.h"

enum { ACCESS_NAME_SIZE = 64 };

enum access { ACCESS_GRANTED, ACCESS_NO_TOKEN, ACCESS_WRONG_TOKEN, ACCESS_FORBIDDEN };

/* Headers of a request; "" for one that is absent. */
struct access_request {
	const char *authorization, *content_type;
	const char *site; /* Sec-Fetch-Site */
};

/* Sets ret_person to the owner of the token, if there are tokens.  err says why access is not
 * granted; it quotes neither the request nor the file. */
enum access access_decide(const struct config_web *config, const struct access_request *request,
	char ret_person[ACCESS_NAME_SIZE], struct err *err);

/* Whether a file of tokens can be used. */
enum rc access_check_file(const char *path, struct err *err) MUST_CHECK;

#endif
