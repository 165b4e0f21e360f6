/* SPDX-License-Identifier: MIT */
/* Reads the descriptors of a program from /proc, and finds out where its sockets lead. */
#include "detect_bypass.h"

#include "base/fd.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/xattr.h>
#include <unistd.h>

enum { MOST_PROCESSES = 64, MOST_HARMLESS = 1024 };

enum leads { LEADS_NOWHERE_YET, LEADS_ELSEWHERE, LEADS_TO_SERVER };

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
	struct sockaddr_un local;
	char room[sizeof(struct sockaddr_un) + 1]; /* A NUL fits after the longest path. */
};

static struct in6_addr mapped(uint32_t v4)
{
	return (struct in6_addr){.s6_addr32 = {0, 0, htonl(0xffff), v4}};
}

static bool is_loopback(const struct in6_addr *a)
{
	return IN6_IS_ADDR_LOOPBACK(a) || (IN6_IS_ADDR_V4MAPPED(a) && a->s6_addr[12] == 127);
}

static bool peer_of(int fd, union address *ret)
{
	socklen_t size = sizeof ret->local;
	memset(ret, 0, sizeof *ret);
	return getpeername(fd, &ret->any, &size) == 0;
}

void bypass_init(struct bypass *b, int server_fd, const char *port)
{
	union address peer;
	*b = (struct bypass){0};
	if (!peer_of(server_fd, &peer) || port == NULL)
		return;
	b->port = (uint16_t)strtoul(port, NULL, 10);
	if (peer.any.sa_family != AF_UNIX)
		b->address = peer.any.sa_family == AF_INET ? mapped(peer.v4.sin_addr.s_addr)
							   : peer.v6.sin6_addr;
	b->is_local = peer.any.sa_family == AF_UNIX || is_loopback(&b->address);
}

void bypass_done(struct bypass *b)
{
	buf_done(&b->harmless);
}

static enum leads by_address(const struct bypass *b, struct in6_addr address, unsigned long port)
{
	bool is_there =
		IN6_ARE_ADDR_EQUAL(&address, &b->address) || (b->is_local && is_loopback(&address));
	return is_there && port == b->port ? LEADS_TO_SERVER : LEADS_ELSEWHERE;
}

static enum leads by_copy(const struct bypass *b, int fd, const char *own)
{
	union address peer;
	char name[32];
	if (!peer_of(fd, &peer))
		return LEADS_NOWHERE_YET;
	if (peer.any.sa_family == AF_INET)
		return by_address(b, mapped(peer.v4.sin_addr.s_addr), ntohs(peer.v4.sin_port));
	if (peer.any.sa_family == AF_INET6)
		return by_address(b, peer.v6.sin6_addr, ntohs(peer.v6.sin6_port));
	(void)snprintf(name, sizeof name, "/.s.PGSQL.%u", b->port);
	const char *path = peer.local.sun_path, *last = strrchr(path, '/');
	return peer.any.sa_family == AF_UNIX && b->is_local && last != NULL &&
			strcmp(last, name) == 0 && strncmp(path, own, strlen(own)) != 0
		? LEADS_TO_SERVER
		: LEADS_ELSEWHERE;
}

/* `remote` is an address of /proc/net/tcp: words of eight hex digits, a colon and the port. */
static enum leads by_text(const struct bypass *b, const char *remote)
{
	struct in6_addr address = mapped(0);
	size_t n = strcspn(remote, ":") / 8;
	for (size_t i = 0; i < n && n <= 4; i++) {
		char digits[9] = "";
		memcpy(digits, remote + 8 * i, 8);
		address.s6_addr32[4 - n + i] = (uint32_t)strtoul(digits, NULL, 16);
	}
	return remote[8 * n] == ':' ? by_address(b, address, strtoul(remote + 8 * n + 1, NULL, 16))
				    : LEADS_ELSEWHERE;
}

static enum leads by_table(const struct bypass *b, const char *path, unsigned long inode)
{
	char line[256], remote[64], number[32];
	enum leads leads = LEADS_NOWHERE_YET;
	FILE *table = fopen(path, "re");
	if (table == NULL)
		return leads;
	while (leads == LEADS_NOWHERE_YET && fgets(line, sizeof line, table) != NULL)
		if (sscanf(line, "%*s %*s %63s %*s %*s %*s %*s %*s %*s %31s", remote, number) ==
				2 &&
			strtoul(number, NULL, 10) == inode)
			leads = by_text(b, remote);
	(void)fclose(table);
	return leads;
}

/* The tables of /proc/net are long, so they are read only for TCP sockets. */
static enum leads by_tables(const struct bypass *b, pid_t pid, const char *fd, unsigned long inode)
{
	char path[64], protocol[32] = "";
	(void)snprintf(path, sizeof path, "/proc/%d/fd/%.10s", (int)pid, fd);
	if (getxattr(path, "system.sockprotoname", protocol, sizeof protocol - 1) < 0)
		return LEADS_NOWHERE_YET;
	if (strncmp(protocol, "TCP", 3) != 0)
		return LEADS_ELSEWHERE;
	return by_table(
		b, protocol[3] == '\0' ? "/proc/self/net/tcp" : "/proc/self/net/tcp6", inode);
}

static bool leads_to_server(
	struct bypass *b, pid_t pid, const char *fd, unsigned long inode, const char *own)
{
	for (size_t at = 0; at < b->harmless.size; at += sizeof inode)
		if (memcmp(b->harmless.data + at, &inode, sizeof inode) == 0)
			return false;
	AUTO(fd) int process = (int)syscall(SYS_pidfd_open, pid, 0);
	AUTO(fd) int copy = (int)syscall(SYS_pidfd_getfd, process, (int)strtol(fd, NULL, 10), 0);
	enum leads leads = copy >= 0 ? by_copy(b, copy, own) : by_tables(b, pid, fd, inode);
	if (b->harmless.size >= MOST_HARMLESS * sizeof inode)
		buf_clear(&b->harmless);
	if (leads == LEADS_ELSEWHERE)
		buf_add(&b->harmless, &inode, sizeof inode);
	return leads == LEADS_TO_SERVER;
}

static bool has_socket(struct bypass *b, pid_t pid, const char *own)
{
	static const char prefix[] = "socket:[";
	char path[64];
	bool is_found = false;
	(void)snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
	DIR *fds = opendir(path);
	if (fds == NULL)
		return false;
	for (const struct dirent *e; !is_found && (e = readdir(fds)) != NULL;) {
		char target[64] = "";
		if (readlinkat(dirfd(fds), e->d_name, target, sizeof target - 1) > 0 &&
			strncmp(target, prefix, sizeof prefix - 1) == 0)
			is_found = leads_to_server(b, pid, e->d_name,
				strtoul(target + sizeof prefix - 1, NULL, 10), own);
	}
	(void)closedir(fds);
	return is_found;
}

static void add_children_of_thread(
	pid_t pid, const char *thread, pid_t all[MOST_PROCESSES], size_t *n)
{
	char path[64], text[512] = "", *end;
	(void)snprintf(path, sizeof path, "/proc/%d/task/%.10s/children", (int)pid, thread);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || read(fd, text, sizeof text - 1) <= 0)
		return;
	for (const char *p = text; *n < MOST_PROCESSES; p = end) {
		all[*n] = (pid_t)strtol(p, &end, 10);
		if (*end != ' ')
			break;
		(*n)++;
		end++;
	}
}

static void add_children(pid_t pid, pid_t all[MOST_PROCESSES], size_t *n)
{
	char path[64];
	(void)snprintf(path, sizeof path, "/proc/%d/task", (int)pid);
	DIR *threads = opendir(path);
	if (threads == NULL)
		return;
	for (const struct dirent *e; (e = readdir(threads)) != NULL;)
		if (e->d_name[0] != '.')
			add_children_of_thread(pid, e->d_name, all, n);
	(void)closedir(threads);
}

bool bypass_find(struct bypass *b, pid_t pid, const char *own)
{
	pid_t all[MOST_PROCESSES] = {pid};
	for (size_t i = 0, n = 1; i < n && b->port != 0; i++) {
		if (has_socket(b, all[i], own))
			return true;
		add_children(all[i], all, &n);
	}
	return false;
}
