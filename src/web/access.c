/* SPDX-License-Identifier: MIT */
/* The page's script sends its token in a header.  There is no cookie, so a request that another
 * site has forged has no rights. */
#include "web/access.h"

#include "base/fd.h"
#include "base/utf8.h"

#include <openssl/crypto.h>
#include <strings.h>

enum { TOKEN_MIN = 16 };

#define BEARER "Bearer "

static bool is_token(const char *text)
{
	size_t n = 0;
	while (text[n] > ' ' && text[n] < 0x7f)
		n++;
	return text[n] == '\0' && n >= TOKEN_MIN;
}

/* ret_person stays as it is if nobody has the token.  A wrong line is an error, but the others
 * count. */
static enum rc find_person(
	const char *path, const char *given, char ret_person[ACCESS_NAME_SIZE], struct err *err)
{
	AUTO(buf) struct buf file = {0};
	size_t size = strlen(given);
	if (config_read_secret_list(path, &file, err) != RC_OK)
		return err_ctx(err, "web.token_file");
	buf_add_byte(&file, '\0');
	enum rc rc = RC_OK;
	char *rest = (char *)file.data;
	for (unsigned line = 1; rest != NULL; line++) {
		char *token = strsep(&rest, "\n");
		token[strcspn(token, "\r")] = '\0';
		if (token[0] == '\0' || token[0] == '#')
			continue;
		const struct bytes name = bytes_str(strsep(&token, ":"));
		if (token == NULL || !is_token(token) || name.size == 0 ||
			name.size >= ACCESS_NAME_SIZE || !utf8_is_valid(name))
			rc = err_set(err, RC_FATAL,
				"web.token_file, line %u: write NAME:TOKEN, with a token of at "
				"least %d ASCII characters and no space",
				line, TOKEN_MIN);
		else if (strlen(token) == size && CRYPTO_memcmp(token, given, size) == 0)
			memcpy(ret_person, name.data, name.size + 1);
	}
	return rc;
}

enum rc access_check_file(const char *path, struct err *err)
{
	char nobody[ACCESS_NAME_SIZE];
	return find_person(path, "", nobody, err);
}

static enum access deny(struct err *err, enum access access, const char *why)
{
	(void)err_set(err, RC_REJECT, "%s", why);
	return access;
}

enum access access_decide(const struct config_web *config, const struct access_request *request,
	char ret_person[ACCESS_NAME_SIZE], struct err *err)
{
	ret_person[0] = '\0';
	/* A proxy may add the token.  But a form cannot send this type, and another site's script
	 * needs our consent for it (CORS), which we never give. */
	if (strcmp(request->content_type, "application/json") != 0)
		return deny(err, ACCESS_FORBIDDEN, "the Content-Type must be application/json");
	if (request->site[0] != '\0' && strcmp(request->site, "same-origin") != 0)
		return deny(err, ACCESS_FORBIDDEN, "the request comes from another site");
	if (config->token_file == NULL) /* Then there is no web.database, and no content. */
		return ACCESS_GRANTED;
	if (strncasecmp(request->authorization, BEARER, strlen(BEARER)) != 0)
		return deny(err, ACCESS_NO_TOKEN, "a token is needed");
	const enum rc rc = find_person(
		config->token_file, request->authorization + strlen(BEARER), ret_person, err);
	if (ret_person[0] != '\0')
		return ACCESS_GRANTED;
	return rc != RC_OK ? ACCESS_WRONG_TOKEN
			   : deny(err, ACCESS_WRONG_TOKEN, "the token is wrong");
}
