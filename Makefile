# SPDX-License-Identifier: MIT
# inboxd - build, test, install.  GNU make and pkg-config, no configure.  `make help` and `make help-all`
# print the comments that begin with two and with three number signs.
#
# CFLAGS, CPPFLAGS and LDFLAGS belong to the user: ours stand apart and in front of them.

### VARIANT=release: release debug asan tsan cov kernel faults fuzz
VARIANT ?= release
### PREFIX=/usr/local: beneath it BINDIR, SBINDIR, LIBDIR, INCLUDEDIR, MANDIR, DOCDIR
PREFIX ?= /usr/local
### SYSCONFDIR=/etc: holds inboxd/inboxd.yaml
SYSCONFDIR ?= /etc
### BINDIR=PREFIX/bin: inboxctl
BINDIR ?= $(PREFIX)/bin
### SBINDIR=PREFIX/sbin: inboxd
SBINDIR ?= $(PREFIX)/sbin
### LIBDIR=PREFIX/lib: beneath it HANDLERDIR and PKGCONFIGDIR
LIBDIR ?= $(PREFIX)/lib
### INCLUDEDIR=PREFIX/include: inboxd/plugin.h and the other headers
INCLUDEDIR ?= $(PREFIX)/include
### MANDIR=PREFIX/share/man: manual pages
MANDIR ?= $(PREFIX)/share/man
### DOCDIR=PREFIX/share/doc/inboxd: the README, docs/ and the examples
DOCDIR ?= $(PREFIX)/share/doc/inboxd
### PKGCONFIGDIR=LIBDIR/pkgconfig: inboxd.pc
PKGCONFIGDIR ?= $(LIBDIR)/pkgconfig
### HANDLERDIR=LIBDIR/inboxd/handlers: where handlers are looked for unless configured
HANDLERDIR ?= $(LIBDIR)/inboxd/handlers
### BINDINGDIR=PREFIX/share/inboxd/bindings: for plugins in Rust and Go
BINDINGDIR ?= $(PREFIX)/share/inboxd/bindings
### UNITDIR=PREFIX/lib/systemd/system: units
UNITDIR ?= $(PREFIX)/lib/systemd/system
### SYSUSERSDIR=PREFIX/lib/sysusers.d: the user inboxd
SYSUSERSDIR ?= $(PREFIX)/lib/sysusers.d
### TMPFILESDIR=PREFIX/lib/tmpfiles.d: directories
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
### BASHCOMPDIR=PREFIX/share/bash-completion/completions: completion for bash
BASHCOMPDIR ?= $(PREFIX)/share/bash-completion/completions
### ZSHCOMPDIR=PREFIX/share/zsh/site-functions: completion for zsh
ZSHCOMPDIR ?= $(PREFIX)/share/zsh/site-functions

B := build/$(VARIANT)
### PKG_CONFIG INSTALL: programs used
PKG_CONFIG ?= pkg-config
INSTALL ?= install
### LOWDOWN=lowdown: makes the man pages from docs/; without it install leaves them out
LOWDOWN ?= lowdown

# V=1 shows whole commands; otherwise a short line for each file made.
ifdef V
Q :=
say :=
else
Q := @
say = @printf '  %-4s %s\n' $(1) $@
endif

# "0.1.0" as src/base/version.h has it, without a shell.
VERSION := $(patsubst "%",%,$(filter "%",$(file <src/base/version.h)))

# $(call once,NAME,COMMAND): a variable that runs its command when first used and keeps the answer, so
# that `make help` runs none, and the libraries that `make check` has just installed are seen.
once = $(eval $(1) = $$(eval $(1) := $$(shell $(2)))$$($(1)))

# ---- flags -----------------------------------------------------------------------------------
### CFLAGS= CPPFLAGS= LDFLAGS=: yours, behind ours
CFLAGS ?=
CPPFLAGS ?=
LDFLAGS ?=

WARNINGS := -Wall -Wextra
WARNINGS += -Wshadow # a name means one thing in one place
WARNINGS += -Wconversion -Wno-sign-conversion # lengths do not shrink unnoticed
WARNINGS += -Wstrict-prototypes -Wmissing-prototypes # what is not static is declared in a header
WARNINGS += -Wwrite-strings -Wcast-qual # const stays const
WARNINGS += -Wpointer-arith -Wundef -Wvla # no arithmetic on void, no misspelt macro, no unbounded stack
WARNINGS += -Wformat=2 # no format from outside
WARNINGS += -Wnull-dereference -Wdouble-promotion # what the optimiser sees; floats stay floats
WARNINGS += -Wimplicit-fallthrough -Wswitch-enum # every outcome is handled, or said to be left out
WARNINGS += -Wno-missing-field-initializers # {0} and designated initialisers leave the rest zero
ifdef WERROR
WARNINGS += -Werror
endif

# Control-flow protection is a feature of x86 processors; elsewhere gcc refuses the option.
$(call once,CF_PROTECTION,$(CC) -dumpmachine 2>/dev/null | sed -n 's/^x86_64.*/-fcf-protection/p')
HARDENING := -fstack-protector-strong -fstack-clash-protection
HARDENING_LD := -Wl,-z,relro,-z,now,-z,noexecstack -Wl,--as-needed

MODE_release := -O2 -g -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2
MODE_debug := -O0 -g3
MODE_asan := -Og -g -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all
MODE_tsan := -O1 -g -fno-omit-frame-pointer -fsanitize=thread
MODE_cov := -O0 -g --coverage
MODE_kernel := -O0
MODE_faults := -O1 -g -DINBOXD_FAULTS
MODE_fuzz := $(MODE_asan) -O1 -fsanitize=fuzzer-no-link
MODE := $(MODE_$(VARIANT))
ifeq ($(MODE),)
$(error VARIANT is one of release debug asan tsan cov kernel faults fuzz, not "$(VARIANT)")
endif

# The libraries with their least versions, which docs/install.md lists, too.
LEAST := librabbitmq=0.11 libpq=14 yaml-0.1=0.2.5 libsystemd=249 libssl=3.0 libcrypto=3.0 libmicrohttpd=0.9.72 \
  libcurl=7.76 zlib=1.2.11 libdw=0.186
LEAST_GLIBC := 34
LEAST_GCC := 16
LEAST_CLANG := 22
PKGS := $(foreach each,$(LEAST),$(firstword $(subst =, ,$(each))))
$(call once,PKG_CFLAGS,$(PKG_CONFIG) --cflags $(PKGS))
$(call once,PKG_LIBS,$(PKG_CONFIG) --libs $(PKGS))
$(call once,PQ_CFLAGS,$(PKG_CONFIG) --cflags libpq)
$(call once,EXEC_LIBS,$(PKG_CONFIG) --libs libpq libssl libcrypto)
$(call once,CURL_CFLAGS,$(PKG_CONFIG) --cflags libcurl)
$(call once,CURL_LIBS,$(PKG_CONFIG) --libs libcurl)

OUR_CPPFLAGS := -D_GNU_SOURCE -Isrc -Isrc/include -I$(B)/gen
# uthash's default falls through in a way that clang warns about.
OUR_CPPFLAGS += -DHASH_FUNCTION=HASH_FNV
OUR_CFLAGS = -std=gnu23 $(WARNINGS) $(MODE) $(HARDENING) $(CF_PROTECTION) -fPIE $(PKG_CFLAGS)
# Beside ASan, gcc's shared UBSan ignores its option log_path, so that tests would miss its reports.
$(call once,OWN_UBSAN,$(CC) -static-libubsan -E - </dev/null >/dev/null 2>&1 && \
  echo -static-libubsan -Xlinker --exclude-libs=libubsan.a)
SANITIZERS := $(strip $(filter -fsanitize%,$(MODE)) $(if $(findstring undefined,$(MODE)),$(OWN_UBSAN)))
OUR_LDFLAGS := $(filter -O% -g -fno-sanitize% --coverage,$(MODE)) $(SANITIZERS) -pie $(HARDENING_LD)
# ASan finds the C++ runtime only at the start.  Without it, it aborts at the first exception of a handler in C++.
OUR_LDFLAGS += $(if $(findstring address,$(MODE)),-Xlinker --no-as-needed -l:libstdc++.so.6 -Xlinker --as-needed)
COMPILE = $(CC) $(OUR_CPPFLAGS) $(OUR_CFLAGS) $(CPPFLAGS) $(CFLAGS) -MMD -MP

# Handlers see the public header and nothing else of ours.  They get the sanitizers, too, because exec.so
# contains the PostgreSQL proxy.  clang leaves the symbols of a sanitizer to the program.
NO_UNDEFINED := $(if $(SANITIZERS),,-Xlinker --no-undefined)
PLUGIN_CFLAGS = $(MODE) $(HARDENING) $(CF_PROTECTION) -fPIC -fvisibility=hidden $(PQ_CFLAGS) $(CURL_CFLAGS)
PLUGIN_LDFLAGS := $(filter --coverage,$(MODE)) $(SANITIZERS) -shared $(HARDENING_LD)

# ---- what is built ---------------------------------------------------------------------------
ROOMS := base stats message config ipc mq db inbox host plugin relay
ROLES := supervisor consumer worker publisher janitor observer web tracer check dev
sources_in = $(sort $(wildcard $(1:%=src/%/*.c) $(1:%=src/%/*/*.c)))
LIB_SRC := $(call sources_in,$(ROOMS))
ROLE_SRC := $(call sources_in,$(ROLES))
CTL_SRC := $(call sources_in,ctl)
HANDLER_SRC := $(sort $(wildcard src/handlers/*.c src/handlers/examples/*.c))
# The programs' handler is larger: it brings the relay, and what both use of base/.
EXEC_SRC := $(call sources_in,handlers/exec relay) \
  $(addprefix src/base/,base64.c buf.c err.c fd.c json.c proc.c sql.c utf8.c)
HTTP_SRC := $(sort $(wildcard src/handlers/http/*.c)) src/base/buf.c
# inboxctl migrate creates the functions in this order.  sql/schema.sql is only for reading.
SQL_FOLDERS := migrations migrate grants $(addprefix functions/,base parked lineage records scheduling commands)
SQL := $(foreach folder,$(SQL_FOLDERS),$(sort $(wildcard sql/$(folder)/*.sql))) sql/views.sql sql/public.sql
sql_file = SQL_FILE($(subst /,_,$(1)),"$(1:migrations/%=%)","sql/$(1).sql")

# The files that name an installed place: these alone are compiled anew when one changes.
PLACES := -DINBOXD_SYSCONFDIR='"$(SYSCONFDIR)"' -DINBOXD_HANDLERDIR='"$(HANDLERDIR)"' \
  -DINBOXD_DOCDIR='"$(DOCDIR)"'
PLACES_IN := src/main.c src/config/schema.c src/config/service.c src/ctl/args.c
EXEC_PLACES_IN := src/handlers/exec/command.c src/handlers/exec/explain.c

obj = $(patsubst %.c,$(B)/obj/%.o,$(1))
LIB := $(B)/libinboxd.a
ROLE_LIB := $(B)/libroles.a
CTL_LIB := $(B)/libctl.a
HANDLERS := $(patsubst %,$(B)/handlers/%.so,$(basename $(notdir $(HANDLER_SRC))) exec http)
OBJECTS := $(call obj,src/main.c $(LIB_SRC) $(ROLE_SRC) $(CTL_SRC))

# $(call remember,FILE,TEXT) writes FILE when TEXT is not what it holds: whatever depends on it is made
# again when compiler, flags or the list of sources change, and only then.
define remember
ifeq ($(findstring n,$(firstword -$(MAKEFLAGS))),) # but not by make -n
ifneq ($(filter-out help clean format uninstall,$(or $(MAKECMDGOALS),all)),)
ifneq ($$(file <$(1)),$$(strip $(2)))
$$(shell mkdir -p $$(dir $(1)))
$$(file >$(1),$$(strip $(2)))
endif
endif
endif
endef
$(eval $(call remember,$(B)/flags,$$(CC) $$(CPPFLAGS) $$(CFLAGS) $$(LDFLAGS) $$(WARNINGS) $$(MODE) \
  $$(HARDENING) $$(OUR_CPPFLAGS)))
$(eval $(call remember,$(B)/gen/sql_files.h,$$(foreach name,$$(SQL:sql/%.sql=%),$$(call sql_file,$$(name)))))
$(eval $(call remember,$(B)/places,$$(PLACES)))
$(eval $(call remember,$(B)/sources,$$(LIB_SRC) $$(ROLE_SRC) $$(CTL_SRC) $$(EXEC_SRC) $$(HTTP_SRC)))

$(call obj,$(PLACES_IN)) $(EXEC_PLACES_IN:%.c=$(B)/pic/%.o): $(B)/places
$(call obj,$(PLACES_IN)) $(EXEC_PLACES_IN:%.c=$(B)/pic/%.o): OUR_CPPFLAGS += $(PLACES)

## all: programs and handlers, in build/VARIANT/ (the default)
all: $(B)/inboxd $(B)/inboxctl $(HANDLERS)

$(LIB): $(call obj,$(LIB_SRC))
$(ROLE_LIB): $(call obj,$(ROLE_SRC))
$(CTL_LIB): $(call obj,$(filter-out %/main.c,$(CTL_SRC)))
$(LIB) $(ROLE_LIB) $(CTL_LIB): $(B)/sources
	@rm -f $@
	$(call say,AR)
	$(Q)$(AR) rcs $@ $(filter %.o,$^)

LINK = $(Q)$(CC) $(OUR_LDFLAGS) $(LDFLAGS) -o $@ $(filter %.o,$^) $(filter %.a,$^)

$(B)/inboxd: $(call obj,src/main.c) $(ROLE_LIB) $(LIB)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

$(B)/inboxctl: $(call obj,src/ctl/main.c) $(CTL_LIB) $(ROLE_LIB) $(LIB)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

$(B)/obj/%.o: %.c $(B)/flags | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,CC)
	$(Q)$(COMPILE) -c -o $@ $<

# A handler that is one file.
define plugin
@mkdir -p $(@D)
$(call say,SO)
$(Q)$(CC) -D_GNU_SOURCE -Isrc/include -std=gnu23 $(WARNINGS) $(PLUGIN_CFLAGS) $(CPPFLAGS) $(CFLAGS) \
  -MMD -MP -MF $@.d $(PLUGIN_LDFLAGS) $(LDFLAGS) -o $@ $<
endef

$(B)/handlers/%.so: src/handlers/%.c $(B)/flags | $(B)/.libraries
	$(plugin)
$(B)/handlers/%.so: src/handlers/examples/%.c $(B)/flags | $(B)/.libraries
	$(plugin)

$(B)/pic/%.o: %.c $(B)/flags | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,CC)
	$(Q)$(CC) $(OUR_CPPFLAGS) -std=gnu23 $(WARNINGS) $(PLUGIN_CFLAGS) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

$(B)/handlers/exec.so: $(EXEC_SRC:%.c=$(B)/pic/%.o)
$(B)/handlers/http.so: $(HTTP_SRC:%.c=$(B)/pic/%.o)
$(B)/handlers/exec.so $(B)/handlers/http.so: $(B)/sources
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CC) $(PLUGIN_LDFLAGS) $(LDFLAGS) $(NO_UNDEFINED) -o $@ $(filter %.o,$^) $(EXEC_LIBS) $(CURL_LIBS)

# The migrations travel inside the programs; sql_files.h names them.
$(call obj,src/db/migrations.c): $(SQL)
$(call obj,src/web/web.c): $(wildcard src/web/page/*)
$(call obj,src/ctl/init/plugin.c): $(wildcard src/bindings/*/* src/bindings/*/*/*)

# This library travels inside inboxctl.  PostgreSQL loads it, so it must not get the sanitizers of CFLAGS.
$(B)/wall_clock.so: src/preload/wall_clock.c src/base/clock.h $(B)/flags | $(B)/.libraries
	$(call say,SO)
	$(Q)$(CC) -D_GNU_SOURCE -Isrc -std=gnu23 $(WARNINGS) $(CPPFLAGS) -O2 -s -shared -fPIC -o $@ $<
$(call obj,src/ctl/try/database.c): $(B)/wall_clock.so
$(call obj,src/ctl/try/database.c): private OUR_CPPFLAGS += -Wa,-I$(B)

# The Makefile itself decides what is compiled how.
$(B)/flags $(B)/places $(B)/sources: Makefile
	@touch $@

# Looked for once: a plain line for each library instead of a hundred lines about missing headers.
$(B)/.libraries:
	@mkdir -p $(@D)
	@printf '#if __GNUC__ < $(LEAST_GCC) && __clang_major__ < $(LEAST_CLANG)\n#error\n#endif\n' | $(CC) -E - >/dev/null 2>&1 || { \
	  echo "$(CC) is too old or missing: inboxd needs GCC $(LEAST_GCC) or newer; see docs/install.md" >&2; exit 1; }
	@wrong=$$(for each in $(LEAST); do name=$${each%=*} least=$${each#*=}; \
	    $(PKG_CONFIG) --atleast-version=$$least $$name 2>/dev/null && continue; \
	    found=$$($(PKG_CONFIG) --modversion $$name 2>/dev/null) && found="$$found is too old"; \
	    echo "$$name $${found:-is missing}: inboxd needs $$least or newer"; \
	  done; \
	  minor=$$(echo __GLIBC_MINOR__ | $(CC) $(CPPFLAGS) $(CFLAGS) -include features.h -E -P - | tail -n 1); \
	  case $$minor in \
	  [0-9]*) [ $$minor -ge $(LEAST_GLIBC) ] || echo "glibc 2.$$minor is too old: inboxd needs 2.$(LEAST_GLIBC) or newer";; \
	  *) echo "glibc is missing: inboxd needs 2.$(LEAST_GLIBC) or newer";; \
	  esac); \
	[ -z "$$wrong" ] || { printf '%s\n' "$$wrong" "on Debian: apt-get install $$(tests/deps.sh list build)" >&2; exit 1; }
	@touch $@

# ---- install ---------------------------------------------------------------------------------
D = $(DESTDIR)
SHIPPED_HANDLERS := $(filter %/sql.so %/exec.so %/http.so,$(HANDLERS))
EXAMPLES := $(sort $(wildcard src/handlers/examples/* systemd/examples/*.conf) conf/copy-keys.sh)
MONITORING := conf/monitoring/inboxd.rules.yaml conf/monitoring/dashboard.json
PAGES := $(sort $(wildcard docs/*.md docs/*.png docs/*.svg))
MAN := $(patsubst docs/%.md,%,$(sort $(wildcard docs/*.[1-9].md)))
PUBLIC_HEADERS := $(sort $(wildcard src/include/inboxd/*.h src/include/inboxd/*.hpp))
BINDINGS := src/bindings/rust/inboxd.rs src/bindings/go/inboxd.go
man_place = $(MANDIR)/man$(subst .,,$(suffix $(1)))/$(1)

# The files of systemd/, conf/ and docs/ name the places of a distribution's package.
PLACED = sed -e 's|/usr/sbin/|$(SBINDIR)/|g' -e 's|/etc/inboxd|$(SYSCONFDIR)/inboxd|g' \
  -e 's|/usr/share/doc/inboxd|$(DOCDIR)|g' -e 's|/usr/lib/inboxd/handlers|$(HANDLERDIR)|g' \
  -e 's|@PREFIX@|$(PREFIX)|g' -e 's|@INCLUDEDIR@|$(INCLUDEDIR)|g' \
  -e 's|@HANDLERDIR@|$(HANDLERDIR)|g' -e 's|@BINDINGDIR@|$(BINDINGDIR)|g' -e 's|@VERSION@|$(VERSION)|g'
# $(call put,SOURCE,PLACE): one file with its places filled in, as a recipe line.
put = $(PLACED) $(1) >$(B)/put && $(INSTALL) -m 0644 $(B)/put $(D)$(2)
# $(call put_man,NAME.SECTION): the same for a man page.
put_man = $(PLACED) docs/$(1).md | LOWDOWN='$(LOWDOWN)' conf/manpage.sh $(1) $(VERSION) >$(B)/put && \
  $(INSTALL) -d -m 0755 $(D)$(MANDIR) $(D)$(dir $(call man_place,$(1))) && \
  $(INSTALL) -m 0644 $(B)/put $(D)$(call man_place,$(1))

# Each adapter adds to install-adapters, uninstall-adapters and adapter-packages.
ADAPTER_PACKAGES = $(B)/adapters
include $(sort $(wildcard src/adapters/*/adapter.mk))
### install-adapters uninstall-adapters: only the libraries for Python, Node and PHP
### adapter-packages: these as a wheel and as archives for npm and Composer, in build/VARIANT/adapters/; needs
###  python3-pip, python3-setuptools, python3-wheel and npm
.PHONY: install-adapters uninstall-adapters adapter-packages

## install: programs, handlers, header, units, manual; never overwrites a configuration
install: all install-adapters
	$(Q)$(INSTALL) -d -m 0755 $(addprefix $(D),$(BINDIR) $(SBINDIR) $(HANDLERDIR) $(INCLUDEDIR)/inboxd \
	  $(BINDINGDIR) $(PKGCONFIGDIR) $(UNITDIR) $(SYSUSERSDIR) $(TMPFILESDIR) $(DOCDIR)/examples $(DOCDIR)/monitoring \
	  $(DOCDIR)/docs $(BASHCOMPDIR) $(ZSHCOMPDIR) $(SYSCONFDIR)/inboxd/conf.d)
	$(Q)$(INSTALL) -m 0755 $(B)/inboxd $(D)$(SBINDIR)/inboxd
	$(Q)$(INSTALL) -m 0755 $(B)/inboxctl $(D)$(BINDIR)/inboxctl
	$(Q)$(INSTALL) -m 0644 $(SHIPPED_HANDLERS) $(D)$(HANDLERDIR)/
	$(Q)$(INSTALL) -m 0644 $(PUBLIC_HEADERS) $(D)$(INCLUDEDIR)/inboxd/
	$(Q)$(INSTALL) -m 0644 $(BINDINGS) $(D)$(BINDINGDIR)/
	$(Q)$(call put,conf/inboxd.pc.in,$(PKGCONFIGDIR)/inboxd.pc)
	$(Q)$(call put,systemd/inboxd.service,$(UNITDIR)/inboxd.service)
	$(Q)$(call put,systemd/inboxd@.service,$(UNITDIR)/inboxd@.service)
	$(Q)$(call put,systemd/inboxd.sysusers,$(SYSUSERSDIR)/inboxd.conf)
	$(Q)$(call put,systemd/inboxd.tmpfiles,$(TMPFILESDIR)/inboxd.conf)
	$(Q)if command -v $(LOWDOWN) >/dev/null; then $(foreach m,$(MAN),$(call put_man,$(m)) &&) true; \
	  else echo "  left out: the man pages, which need lowdown; their text is in $(DOCDIR)/docs"; fi
	$(Q)$(INSTALL) -m 0644 conf/completion/inboxctl.bash $(D)$(BASHCOMPDIR)/inboxctl
	$(Q)ln -sf inboxctl $(D)$(BASHCOMPDIR)/inboxd
	$(Q)$(INSTALL) -m 0644 conf/completion/inboxctl.zsh $(D)$(ZSHCOMPDIR)/_inboxctl
	$(Q)$(INSTALL) -m 0644 README.md CHANGELOG.md CONTRIBUTING.md LICENSE $(D)$(DOCDIR)/
	$(Q)$(INSTALL) -m 0644 $(PAGES) $(D)$(DOCDIR)/docs/
	$(Q)$(INSTALL) -m 0644 $(EXAMPLES) $(D)$(DOCDIR)/examples/
	$(Q)$(INSTALL) -m 0644 $(MONITORING) $(D)$(DOCDIR)/monitoring/
	$(Q)printf 'handlers: {directory: "%s"}\nconsumers: {any: {queue: any, handler: sql}}\n' \
	  '$(abspath $(D)$(HANDLERDIR))' >$(B)/schema.yaml
	$(Q)$(B)/inboxd -c $(B)/schema.yaml --print-schema >$(B)/inboxd.schema.json
	$(Q)$(INSTALL) -m 0644 $(B)/inboxd.schema.json $(D)$(DOCDIR)/
	$(Q)test -e $(D)$(SYSCONFDIR)/inboxd/inboxd.yaml || \
	  { $(call put,conf/inboxd.yaml,$(SYSCONFDIR)/inboxd/inboxd.yaml); }
	@echo "  installed: $(D)$(SBINDIR)/inboxd, $(D)$(BINDIR)/inboxctl"
	@test -n "$(D)" || echo "next: systemd-sysusers && systemd-tmpfiles --create && systemctl daemon-reload"

# Leaves the configuration, and handlers that are not ours.  Without its unit a service could neither be
# stopped nor disabled in order.
### uninstall: removes what install put, but for the configuration
uninstall:
	@test -n "$(D)" || ! systemctl is-active --quiet 'inboxd*' 2>/dev/null || { \
	  echo "inboxd still runs; first: systemctl disable --now inboxd, and each inboxd@NAME" >&2; exit 1; }
	$(Q)+$(MAKE) -s --no-print-directory uninstall-adapters
	$(Q)rm -f $(D)$(SBINDIR)/inboxd $(D)$(BINDIR)/inboxctl $(D)$(PKGCONFIGDIR)/inboxd.pc \
	  $(D)$(UNITDIR)/inboxd.service $(D)$(UNITDIR)/inboxd@.service \
	  $(D)$(SYSUSERSDIR)/inboxd.conf $(D)$(TMPFILESDIR)/inboxd.conf \
	  $(D)$(BASHCOMPDIR)/inboxctl $(D)$(BASHCOMPDIR)/inboxd $(D)$(ZSHCOMPDIR)/_inboxctl \
	  $(foreach m,$(MAN),$(D)$(call man_place,$(m))) \
	  $(addprefix $(D)$(HANDLERDIR)/,$(notdir $(SHIPPED_HANDLERS))) \
	  $(addprefix $(D)$(INCLUDEDIR)/inboxd/,$(notdir $(PUBLIC_HEADERS))) \
	  $(addprefix $(D)$(BINDINGDIR)/,$(notdir $(BINDINGS))) \
	  $(addprefix $(D)$(DOCDIR)/,README.md CHANGELOG.md CONTRIBUTING.md LICENSE inboxd.schema.json \
	    $(addprefix examples/,$(notdir $(EXAMPLES))) \
	    $(PAGES) $(addprefix monitoring/,$(notdir $(MONITORING))))
	@for d in $(HANDLERDIR) $(dir $(HANDLERDIR)) $(INCLUDEDIR)/inboxd $(BINDINGDIR) $(dir $(BINDINGDIR)) \
	  $(addprefix $(DOCDIR)/,docs examples monitoring) $(DOCDIR); do \
	  rmdir "$(D)$$d" 2>/dev/null || true; done

### clean: removes build/
clean:
	rm -rf build

# ---- help ------------------------------------------------------------------------------------
# Further variables.
### WERROR=1: warnings are errors
### V=1: shows the commands
### CC=cc: compiler
### B=build/VARIANT: where everything is built
### DESTDIR=: put in front of every path by install and uninstall
### PYTHONDIR=PREFIX/lib/python3.N/dist-packages: a link to the adapter for Python; below /usr without .N
### NODEDIR=PREFIX/share/nodejs: the adapter for Node

# The targets come before the variables, each in alphabetical order.  A comment that is indented goes on with the one before.
## help-all: all targets and variables; help has the usual ones
help help-all:
	@awk -v marks='$(if $(filter help,$@),##,###?)' '$$0 ~ "^" marks "  " { sub(/^#+ +/, ""); printf "\f%22s%s", "", $$0 } \
	  $$0 ~ "^" marks " [^ ]" { sub(/^#+ /, ""); n = index($$0, ": "); \
	    printf "\n%d  %-19s %s", $$0 !~ /^[a-z]/, substr($$0, 1, n - 1), substr($$0, n + 2) }' \
	  $(filter Makefile %.mk,$(MAKEFILE_LIST)) | LC_ALL=C sort | sed -n 's/^.//p' | tr '\f' '\n'
.PHONY: help-all

# The source of the Debian packages has no tests/.
-include conf/packages.mk tests/tests.mk

.DEFAULT_GOAL := all
.DELETE_ON_ERROR:
.SECONDARY:
-include $(OBJECTS:.o=.d) $(patsubst %.c,$(B)/pic/%.d,$(EXEC_SRC) $(HTTP_SRC)) $(HANDLERS:=.d)
.PHONY: all install uninstall clean help
