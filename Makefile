# SPDX-License-Identifier: MIT
# inboxd - build, test, install.  GNU make and pkg-config, no configure.  `make help` lists everything.
#
# CFLAGS, CPPFLAGS and LDFLAGS belong to the user: ours stand apart and in front of them.

VARIANT ?= release
PREFIX ?= /usr/local
SYSCONFDIR ?= /etc
BINDIR ?= $(PREFIX)/bin
SBINDIR ?= $(PREFIX)/sbin
LIBDIR ?= $(PREFIX)/lib
INCLUDEDIR ?= $(PREFIX)/include
MANDIR ?= $(PREFIX)/share/man
DOCDIR ?= $(PREFIX)/share/doc/inboxd
PKGCONFIGDIR ?= $(LIBDIR)/pkgconfig
HANDLERDIR ?= $(LIBDIR)/inboxd/handlers
UNITDIR ?= $(PREFIX)/lib/systemd/system
SYSUSERSDIR ?= $(PREFIX)/lib/sysusers.d
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
BASHCOMPDIR ?= $(PREFIX)/share/bash-completion/completions
ZSHCOMPDIR ?= $(PREFIX)/share/zsh/site-functions

B := build/$(VARIANT)
PKG_CONFIG ?= pkg-config
INSTALL ?= install
CLANG ?= clang
CLANG_FORMAT ?= clang-format
CLANG_TIDY ?= clang-tidy
CPPCHECK ?= cppcheck
SHELLCHECK ?= shellcheck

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
MODE_asan := -O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all
MODE_tsan := -O1 -g -fno-omit-frame-pointer -fsanitize=thread
MODE_cov := -O0 -g --coverage
MODE_faults := -O1 -g -DINBOXD_FAULTS
MODE_fuzz := $(MODE_asan) -fsanitize=fuzzer-no-link
MODE := $(MODE_$(VARIANT))
ifeq ($(MODE),)
$(error VARIANT is one of release debug asan tsan cov faults fuzz, not "$(VARIANT)")
endif

PKGS := librabbitmq libpq yaml-0.1 libsystemd libssl libcrypto libmicrohttpd libcurl
$(call once,PKG_CFLAGS,$(PKG_CONFIG) --cflags $(PKGS))
$(call once,PKG_LIBS,$(PKG_CONFIG) --libs $(PKGS))
$(call once,PQ_CFLAGS,$(PKG_CONFIG) --cflags libpq)
$(call once,EXEC_LIBS,$(PKG_CONFIG) --libs libpq libssl libcrypto)
$(call once,CURL_CFLAGS,$(PKG_CONFIG) --cflags libcurl)
$(call once,CURL_LIBS,$(PKG_CONFIG) --libs libcurl)
$(call once,CHECK_LIBS,$(PKG_CONFIG) --libs check)

OUR_CPPFLAGS := -D_GNU_SOURCE -Isrc -Isrc/include -Itests/unit -I$(B)/gen
# uthash's default falls through in a way that clang warns about.
OUR_CPPFLAGS += -DHASH_FUNCTION=HASH_FNV
OUR_CFLAGS = -std=gnu11 $(WARNINGS) $(MODE) $(HARDENING) $(CF_PROTECTION) -fPIE $(PKG_CFLAGS)
OUR_LDFLAGS := $(filter -O% -g -f%sanitize% -fsanitize% --coverage,$(MODE)) -pie $(HARDENING_LD)
COMPILE = $(CC) $(OUR_CPPFLAGS) $(OUR_CFLAGS) $(CPPFLAGS) $(CFLAGS) -MMD -MP

# Handlers see the public header and nothing else of ours.  They are compiled without sanitizers, as
# those of other people are.
PLUGIN_MODE := $(filter-out -fsanitize% -fno-sanitize%,$(MODE))
PLUGIN_CFLAGS = $(PLUGIN_MODE) $(HARDENING) $(CF_PROTECTION) -fPIC -fvisibility=hidden $(PQ_CFLAGS) $(CURL_CFLAGS)
PLUGIN_LDFLAGS := $(filter --coverage,$(MODE)) -shared $(HARDENING_LD)

# ---- what is built ---------------------------------------------------------------------------
ROOMS := base stats message config ipc mq db inbox host relay
ROLES := supervisor consumer worker publisher janitor web tracer check
LIB_SRC := $(sort $(wildcard $(ROOMS:%=src/%/*.c)))
ROLE_SRC := $(sort $(wildcard $(ROLES:%=src/%/*.c)))
# `inboxctl once` lends its session to a program, as the handler exec does.
CTL_SRC := $(sort $(wildcard src/ctl/*.c src/ctl/*/*.c)) src/handlers/exec/session.c
HANDLER_SRC := $(sort $(wildcard src/handlers/*.c src/handlers/examples/*.c))
# The programs' handler is larger: it brings the relay, and what both use of base/.
EXEC_SRC := $(sort $(wildcard src/handlers/exec/*.c src/relay/*.c)) \
  $(addprefix src/base/,buf.c err.c fd.c json.c proc.c sql.c utf8.c)
HTTP_SRC := $(sort $(wildcard src/handlers/http/*.c)) src/base/buf.c
UNIT_SRC := $(sort $(wildcard tests/unit/*.c tests/unit/*/*.c))
INTEGRATION_SRC := $(sort $(wildcard tests/integration/*.c))
FAULTS_SRC := $(sort $(wildcard tests/faults/*.c))
PUBLISHERS_SRC := $(sort $(wildcard tests/publishers/*.c))
BENCH_SRC := $(sort $(wildcard tests/bench/*.c))
INSTRUCTIONS_SRC := $(sort $(wildcard tests/instructions/*.c))
SQL := $(sort $(wildcard sql/*.sql))

# The files that name an installed place: these alone are compiled anew when one changes.
PLACES := -DINBOXD_SYSCONFDIR='"$(SYSCONFDIR)"' -DINBOXD_HANDLERDIR='"$(HANDLERDIR)"' \
  -DINBOXD_DOCDIR='"$(DOCDIR)"'
PLACES_IN := src/main.c src/config/schema.c src/config/service.c src/ctl/args.c tests/unit/config/test_config.c \
  tests/unit/config/test_print.c tests/unit/config/test_service.c tests/unit/handlers/test_exec_command.c \
  tests/unit/handlers/test_exec_explain.c
EXEC_PLACES_IN := src/handlers/exec/command.c src/handlers/exec/explain.c

obj = $(patsubst %.c,$(B)/obj/%.o,$(1))
LIB := $(B)/libinboxd.a
ROLE_LIB := $(B)/libroles.a
CTL_LIB := $(B)/libctl.a
HANDLERS := $(patsubst %,$(B)/handlers/%.so,$(basename $(notdir $(HANDLER_SRC))) exec http)
TEST_HANDLERS := $(patsubst tests/handlers/%,$(B)/tests/handlers/%.so,$(basename $(wildcard tests/handlers/*.c tests/handlers/*.cc)))
OBJECTS := $(call obj,src/main.c $(LIB_SRC) $(ROLE_SRC) $(CTL_SRC) $(UNIT_SRC) $(INTEGRATION_SRC) \
  $(FAULTS_SRC) $(PUBLISHERS_SRC) $(filter-out tests/bench/bench_handler.c,$(BENCH_SRC)) $(INSTRUCTIONS_SRC) \
  $(wildcard tests/fuzz/*.c))

# $(call remember,FILE,TEXT) writes FILE when TEXT is not what it holds: whatever depends on it is made
# again when compiler, flags or the list of sources change, and only then.
define remember
ifneq ($$(file <$(1)),$$(strip $(2)))
$$(shell mkdir -p $$(dir $(1)))
$$(file >$(1),$$(strip $(2)))
endif
endef
ifeq ($(findstring n,$(firstword -$(MAKEFLAGS))),) # but not by make -n
ifneq ($(filter-out help clean format uninstall,$(or $(MAKECMDGOALS),all)),)
$(eval $(call remember,$(B)/flags,$$(CC) $$(CPPFLAGS) $$(CFLAGS) $$(LDFLAGS) $$(WARNINGS) $$(MODE) \
  $$(HARDENING) $$(OUR_CPPFLAGS)))
$(eval $(call remember,$(B)/gen/sql_files.h,$$(patsubst sql/%.sql,SQL_FILE(%),$$(SQL))))
$(eval $(call remember,$(B)/places,$$(PLACES)))
$(eval $(call remember,$(B)/sources,$$(LIB_SRC) $$(ROLE_SRC) $$(CTL_SRC) $$(UNIT_SRC) $$(INTEGRATION_SRC) \
  $$(FAULTS_SRC) $$(EXEC_SRC) $$(HTTP_SRC)))
endif
endif

$(call obj,$(PLACES_IN)) $(EXEC_PLACES_IN:%.c=$(B)/pic/%.o): $(B)/places
$(call obj,$(PLACES_IN)) $(EXEC_PLACES_IN:%.c=$(B)/pic/%.o): OUR_CPPFLAGS += $(PLACES)

# The tests take longer to optimise than to run.
$(call obj,$(UNIT_SRC) $(INTEGRATION_SRC) $(FAULTS_SRC)): MODE += -O0 -U_FORTIFY_SOURCE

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
$(Q)$(CC) -D_GNU_SOURCE -Isrc/include -std=gnu11 $(WARNINGS) $(PLUGIN_CFLAGS) $(CPPFLAGS) $(CFLAGS) \
  -MMD -MP $(PLUGIN_LDFLAGS) $(LDFLAGS) -o $@ $<
endef

$(B)/handlers/%.so: src/handlers/%.c $(B)/flags | $(B)/.libraries
	$(plugin)
$(B)/handlers/%.so: src/handlers/examples/%.c $(B)/flags | $(B)/.libraries
	$(plugin)

$(B)/pic/%.o: %.c $(B)/flags | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,CC)
	$(Q)$(CC) $(OUR_CPPFLAGS) -std=gnu11 $(WARNINGS) $(PLUGIN_CFLAGS) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

$(B)/handlers/exec.so: $(EXEC_SRC:%.c=$(B)/pic/%.o)
$(B)/handlers/http.so: $(HTTP_SRC:%.c=$(B)/pic/%.o)
$(B)/handlers/exec.so $(B)/handlers/http.so: $(B)/sources
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CC) $(PLUGIN_LDFLAGS) $(LDFLAGS) -Wl,--no-undefined -o $@ $(filter %.o,$^) $(EXEC_LIBS) $(CURL_LIBS)

# The migrations travel inside the programs; sql_files.h names them.
$(call obj,src/db/migrations.c): $(SQL)
$(call obj,src/web/web.c): $(wildcard src/web/page/*)

# The Makefile itself decides what is compiled how.
$(B)/flags $(B)/places $(B)/sources: Makefile
	@touch $@

# Looked for once: one plain line instead of a hundred lines about missing headers.
$(B)/.libraries:
	@mkdir -p $(@D)
	@command -v $(PKG_CONFIG) >/dev/null && $(PKG_CONFIG) --exists $(PKGS) || { \
	  echo "inboxd needs $(PKGS); on Debian: apt-get install $$(tests/deps.sh list build)" >&2; exit 1; }
	@touch $@

# ---- tests -----------------------------------------------------------------------------------
$(B)/tests/unit: $(call obj,$(UNIT_SRC)) $(CTL_LIB) $(ROLE_LIB) $(LIB)
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

$(B)/tests/integration: $(call obj,$(INTEGRATION_SRC) tests/unit/unit.c tests/unit/mq/certs.c \
  tests/unit/mq/relay.c tests/unit/relay/talk.c) $(LIB) $(B)/sources
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

# On the harness of the integration tests, without their suites.
$(B)/tests/faults: $(call obj,$(FAULTS_SRC))
$(B)/tests/publishers: $(call obj,$(PUBLISHERS_SRC))
$(B)/tests/faults $(B)/tests/publishers: $(call obj,$(filter-out tests/integration/test_%,$(INTEGRATION_SRC)) \
  tests/unit/unit.c) $(LIB) $(B)/sources
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

# The programs of the benchmark: what publishes, and the floor that inboxd is measured against.
BENCH := $(B)/tests/bench/load $(B)/tests/bench/floor
$(BENCH): $(B)/tests/bench/%: $(B)/obj/tests/bench/%.o $(B)/obj/tests/bench/amqp.o
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS)

$(B)/tests/bench/bench.so: tests/bench/bench_handler.c $(B)/flags
	$(plugin)

$(B)/tests/bench/inbox_rows: $(B)/obj/tests/bench/inbox_rows.o $(LIB)
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

bench-programs: all $(BENCH) $(B)/tests/bench/inbox_rows $(B)/tests/bench/bench.so

$(B)/tests/neighbours: $(call obj,$(INSTRUCTIONS_SRC)) $(LIB)
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

$(B)/tests/handlers/%.so: tests/handlers/%.c $(B)/flags
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CC) -D_GNU_SOURCE -Isrc/include -std=gnu11 -g -O1 -fPIC $(PQ_CFLAGS) -MMD -MP -shared -o $@ $<

$(B)/tests/handlers/%.so: tests/handlers/%.cc $(B)/flags
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CXX) -Isrc/include -std=c++20 -Wall -Wextra -g -O1 -fPIC -MMD -MP -shared -o $@ $<

# ---- what runs them --------------------------------------------------------------------------
RUN := $(Q)tests/run.sh

check-unit: $(B)/tests/unit $(TEST_HANDLERS)
	$(RUN) $(B)/tests/unit -- $(SUITES)

check-integration: all $(B)/tests/integration $(TEST_HANDLERS)
	$(RUN) $(B)/tests/integration -- $(SUITES)

# The newest servers, and the oldest PostgreSQL.  It needs micromamba.
check-newest: export INBOXD_TEST_QUICK ?= 1
check-newest: export CK_TIMEOUT_MULTIPLIER ?= 2
check-newest:
	$(Q)tests/deps.sh check
	$(Q)+$(MAKE) --no-print-directory all $(B)/tests/integration $(TEST_HANDLERS)
	$(Q)tests/newest.sh $(B)/tests/integration $(SUITES)

# Publishers in other languages and protocols.
check-publishers: all $(B)/tests/publishers $(TEST_HANDLERS)
	$(Q)tests/deps.sh publishers
	$(Q)tests/publishers/run.sh $(B)/tests/publishers

# Programs of `handler: exec` with every driver; with INBOXD_TEST_DIRECT=1 they run without inboxd.
check-drivers: all $(B)/tests/integration $(TEST_HANDLERS)
	$(Q)tests/deps.sh drivers
	$(Q)tests/drivers/run.sh $(B)/tests/integration

# These run on what was just built, in a place of their own.
check-install: all
	$(Q)tests/install/run.sh "$(MAKE)" $(B)

check-examples: all
	$(Q)tests/examples/run.sh "$(MAKE)" $(B)

# What was released keeps working.  What is missing is installed first, as for check.
check-released:
	$(Q)tests/deps.sh check
	$(Q)+$(MAKE) --no-print-directory all
	$(Q)tests/released/run.sh $(B) $(SUITES)

COMMIT ?=
release-record:
	@test -n "$(COMMIT)" || { echo "name the released commit: make release-record COMMIT=HASH" >&2; exit 64; }
	$(Q)tests/deps.sh check
	$(Q)tests/released/add.sh $(COMMIT)

check-completion: all
	$(Q)tests/deps.sh completion
	$(Q)tests/completion/run.py $(B)

check-systemd: all
	$(Q)tests/deps.sh systemd
	$(Q)tests/systemd/run.sh $(B)

check-monitoring: all $(B)/tests/handlers/effect.so
	$(Q)tests/deps.sh monitoring
	$(Q)tests/monitoring/run.sh $(B)

check-page: all
	$(Q)tests/deps.sh page
	$(Q)tests/page/run.sh $(B) test_page.py $(SUITES)

screenshot: all
	$(Q)tests/deps.sh page
	$(Q)tests/page/run.sh $(B) screenshot.py conf/man/page.png

check-instructions: all $(B)/tests/neighbours
	$(Q)tests/deps.sh instructions
	$(Q)tests/instructions/run.sh $(B) $(VARIANT) $(filter-out cc gcc,$(CC)) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS)

# The same kills, and the same look at memory, over ten times as many messages.
check-kills check-memory: export INBOXD_TEST_MESSAGES ?= 200000
check-kills: SUITES := integration/kills integration/outside integration/streams
check-memory: SUITES := integration/messages
check-memory: export INBOXD_TEST_ONLY := memory_does_not_grow
check-memory: export CK_TIMEOUT_MULTIPLIER ?= 5
check-kills check-memory: all $(B)/tests/integration $(TEST_HANDLERS)
	$(RUN) $(B)/tests/integration -- $(SUITES)

# Programs that inboxd runs, their workers and the daemon are killed; beside it the same program under Celery.
check-program-kills: INBOXD_TEST_MESSAGES ?= 10000
check-program-kills: all
	$(Q)tests/deps.sh kills
	$(Q)tests/kills/run.sh $(B) $(INBOXD_TEST_MESSAGES)

# Generated programs, under inboxd and directly on PostgreSQL.
DIFFERENTIAL_SEED ?= 0
DIFFERENTIAL_COUNT ?= $(if $(filter 1,$(INBOXD_TEST_QUICK)),300,20000)
DIFFERENTIAL_OPTIONS ?=
check-differential:
	$(Q)tests/deps.sh check
	$(Q)+$(MAKE) --no-print-directory all
	$(Q)tests/differential/run.sh $(B) --seed $(DIFFERENTIAL_SEED) --count $(DIFFERENTIAL_COUNT) $(DIFFERENTIAL_OPTIONS)

# Every state of the models in tests/model/; CHECKS=PATTERN for some.
CHECKS ?=
check-model:
	$(Q)tests/deps.sh model
	$(Q)tests/model/run.sh '$(CHECKS)'

# Built apart, with fault points; the programs of this build must not have them.
FAULTS_B := build/faults$(if $(filter-out build/$(VARIANT),$(B)),-$(notdir $(B)))
check-faults check: export INBOXD_TEST_SHIPPED = $(abspath $(B))
check-faults: all faults-build
	$(RUN) $(FAULTS_B)/tests/faults -- $(SUITES)

faults-build:
	$(Q)+$(MAKE) --no-print-directory VARIANT=faults B=$(FAULTS_B) faults-programs

faults-programs: all $(B)/tests/faults $(TEST_HANDLERS)

check-programs: all $(B)/tests/unit $(B)/tests/integration $(TEST_HANDLERS) faults-build

# What every change must pass, in seven minutes on two cores: large tests at a smaller size, of the faults a part
# of the grid (another one for each row) and short runs.  Its lanes keep all processors busy, so deadlines are longer.
# What is missing is installed first; the build comes after it, in a make of its own.
check: export INBOXD_TEST_QUICK ?= 1
check: export CK_TIMEOUT_MULTIPLIER ?= 2
check: export INBOXD_FAULT_STRIDE ?= 8
check: export INBOXD_FAULT_KILLS ?= 50
check: export INBOXD_FAULT_SECONDS ?= 30
check:
	$(Q)tests/deps.sh check
	$(Q)+tests/check.sh $(B) $(FAULTS_B) $(MAKE)

# Every target that tests something, each in a make of its own and so at its full size.
check-all:
	$(Q)+tests/check-all.sh $(MAKE)

check-runners:
	$(Q)tests/deps.sh runners
	$(Q)tests/runners/test_runners.py $(SUITES)

demo:
	$(Q)tests/deps.sh demo
	$(Q)+$(MAKE) --no-print-directory all
	$(Q)tests/demo/demo.sh $(B)

# QUICK=1: fewer contestants and messages, in two minutes instead of twelve.
QUICK ?=
bench-retention: BENCH_OPTIONS := --retention 2000000
bench-large: BENCH_OPTIONS := --large 30000000
bench-sized: BENCH_OPTIONS := --large 30000000 --sized
bench-sized: export BENCH_SETTINGS ?= shared_buffers=4GB max_wal_size=16GB
bench bench-retention bench-large bench-sized:
	$(Q)tests/deps.sh bench
	$(Q)+$(MAKE) --no-print-directory bench-programs
	$(Q)tests/bench/run.sh $(B) $(BENCH_OPTIONS) $(if $(QUICK),--quick)

COVERAGE_OF ?= check-unit
coverage:
	$(Q)tests/deps.sh lint
	$(Q)$(MAKE) VARIANT=cov $(COVERAGE_OF)
	$(Q)lcov --quiet --capture --directory build/cov/obj/src --output-file build/cov/coverage.info
	$(Q)genhtml --quiet --output-directory build/cov/coverage build/cov/coverage.info
	@lcov --summary build/cov/coverage.info
	@echo "see build/cov/coverage/index.html"

# Each target for FUZZ_SECONDS, from what it found before; a crash leaves its input in build/fuzz/.
FUZZ_SECONDS ?= 60
FUZZ := $(patsubst tests/fuzz/%.c,$(B)/tests/%,$(wildcard tests/fuzz/fuzz_*.c))
fuzz:
	$(Q)tests/deps.sh lint
	$(Q)$(MAKE) VARIANT=fuzz CC="$(CLANG)" fuzz-all

fuzz-all: $(FUZZ:=.run)

$(B)/tests/fuzz_relay: $(call obj,tests/unit/relay/talk.c)
$(B)/tests/fuzz_%: $(B)/obj/tests/fuzz/fuzz_%.o $(LIB)
	@mkdir -p $(@D)
	$(Q)$(call say,LD)
	$(Q)$(Q)$(CC) $(OUR_LDFLAGS) -fsanitize=fuzzer $(LDFLAGS) -o $@ $^ $(PKG_LIBS) -ldl

%.run: %
	@mkdir -p $(B)/corpus/$(<F)
	$(Q)$< -max_total_time=$(FUZZ_SECONDS) -timeout=5 -rss_limit_mb=1024 -verbosity=0 -print_final_stats=1 \
	  -artifact_prefix=$(B)/$(<F)- $(B)/corpus/$(<F) $(wildcard tests/fuzz/seeds/$(<F))

# ---- lint ------------------------------------------------------------------------------------
HEADERS := $(filter-out %/testkit.h,$(sort $(wildcard src/*/*.h src/*/*/*.h tests/*/*.h tests/*/*/*.h)))
SOURCES := $(sort src/main.c $(LIB_SRC) $(ROLE_SRC) $(CTL_SRC) $(HANDLER_SRC) $(EXEC_SRC) $(HTTP_SRC) $(UNIT_SRC) \
  $(INTEGRATION_SRC) $(FAULTS_SRC) $(PUBLISHERS_SRC) $(INSTRUCTIONS_SRC) $(wildcard tests/handlers/*.c tests/fuzz/*.c))
SCRIPTS := $(sort $(wildcard .ci/run tests/*.sh tests/*/*.sh conf/*/*.sh conf/completion/*.bash conf/debian/inboxd.p*))
PLAIN_FLAGS = $(OUR_CPPFLAGS) $(PLACES) $(CPPFLAGS) -std=gnu11 $(PKG_CFLAGS)

lint: lint-tools lint-new lint-licence lint-scripts lint-includes lint-headers lint-cppcheck lint-tidy

lint-tools:
	$(Q)tests/deps.sh lint

# The shell asks pkg-config here, since the first line may have to install it.
lint-new check-lint: export PYTHONDONTWRITEBYTECODE := 1
lint-new:
	$(Q)tests/deps.sh lint-new
	$(Q)CLANG_FORMAT="$(CLANG_FORMAT)" CLANG_TIDY="$(CLANG_TIDY)" CPPCHECK="$(CPPCHECK)" SHELLCHECK="$(SHELLCHECK)" \
	  tests/lint/new.py $(OUR_CPPFLAGS) $(PLACES) $(CPPFLAGS) $$($(PKG_CONFIG) --cflags $(PKGS))

check-lint:
	$(Q)tests/deps.sh lint-new
	$(Q)tests/lint/test_new.py $(SUITES)

lint-licence:
	$(Q)tests/lint/licence.sh

lint-includes:
	$(Q)tests/lint/includes.sh

lint-scripts:
	$(Q)$(SHELLCHECK) $(SCRIPTS)

# Each header compiles alone; the public ones also as C99 and as C++.  testkit.h is only an #error.
lint-headers: | $(B)/.libraries
	@for h in $(HEADERS); do \
	  echo "#include \"$$h\"" | $(CC) $(PLAIN_FLAGS) $(WARNINGS) -Wno-unused-function -Werror -I. -fsyntax-only -x c - || exit 1; done
	@for h in $(filter src/include/inboxd/%,$(HEADERS)); do \
	  echo "#include \"$$h\"" | $(CC) -std=c99 -Wall -Wextra -Wpedantic -Werror -I. -Isrc/include -fsyntax-only -x c - && \
	  echo "#include \"$$h\"" | $(CXX) -std=c++11 -Wall -Wextra -Wpedantic -Werror -I. -Isrc/include -fsyntax-only -x c++ - || exit 1; done
	@echo "$(words $(HEADERS)) headers compile alone"

# uninitvar is left to gcc and the analyzer of clang: this one takes out-parameters and the loops of
# uthash for uses of what is not set.
lint-cppcheck: | $(B)/.libraries
	$(Q)$(call say,LINT)
	@mkdir -p $(B)/lint/cppcheck
	$(Q)$(Q)$(CPPCHECK) --quiet --error-exitcode=1 --std=c11 --enable=warning,performance,portability \
	  --inline-suppr --suppress=uninitvar --suppress=ctuuninitvar --suppress=normalCheckLevelMaxBranches \
	  --cppcheck-build-dir=$(B)/lint/cppcheck \
	  $(filter -I% -D%,$(OUR_CPPFLAGS) $(PLACES)) $(filter src/%,$(SOURCES))

# A file is looked at again when it, a header of its own or the list of checks has changed.
lint-tidy: $(patsubst %.c,$(B)/lint/%.tidy,$(filter-out src/handlers/%,$(filter src/%,$(SOURCES))))
$(B)/lint/%.tidy: %.c $(B)/obj/%.o .clang-tidy
	@mkdir -p $(@D)
	$(Q)$(call say,TIDY)
	$(Q)$(Q)$(CLANG_TIDY) --quiet $< -- $(PLAIN_FLAGS) 2>$@.log || { cat $@.log >&2; exit 1; }
	@touch $@

format:
	$(Q)$(CLANG_FORMAT) -i $(SOURCES) $(HEADERS)

# ---- install ---------------------------------------------------------------------------------
D = $(DESTDIR)
SHIPPED_HANDLERS := $(filter %/sql.so %/exec.so %/http.so,$(HANDLERS))
EXAMPLES := $(sort $(wildcard src/handlers/examples/* systemd/examples/*.conf))
MONITORING := conf/monitoring/inboxd.rules.yaml conf/monitoring/dashboard.json
MAN := $(sort $(wildcard conf/man/*.[1-9]))
PUBLIC_HEADERS := $(sort $(wildcard src/include/inboxd/*.h))
man_place = $(MANDIR)/man$(subst .,,$(suffix $(1)))/$(notdir $(1))

# The files of systemd/ and conf/ name the places of a distribution's package.
PLACED = sed -e 's|/usr/sbin/|$(SBINDIR)/|g' -e 's|/etc/inboxd|$(SYSCONFDIR)/inboxd|g' \
  -e 's|@PREFIX@|$(PREFIX)|g' -e 's|@INCLUDEDIR@|$(INCLUDEDIR)|g' \
  -e 's|@HANDLERDIR@|$(HANDLERDIR)|g' -e 's|@VERSION@|$(VERSION)|g'
# $(call put,SOURCE,PLACE): one file with its places filled in, as a recipe line.
put = $(PLACED) $(1) >$(B)/put && $(INSTALL) -m 0644 $(B)/put $(D)$(2)

install: all
	$(Q)$(INSTALL) -d -m 0755 $(addprefix $(D),$(BINDIR) $(SBINDIR) $(HANDLERDIR) $(INCLUDEDIR)/inboxd \
	  $(PKGCONFIGDIR) $(UNITDIR) $(SYSUSERSDIR) $(TMPFILESDIR) $(DOCDIR)/examples $(DOCDIR)/monitoring \
	  $(BASHCOMPDIR) $(ZSHCOMPDIR) $(SYSCONFDIR)/inboxd/conf.d $(sort $(dir $(foreach m,$(MAN),$(call man_place,$(m))))))
	$(Q)$(INSTALL) -m 0755 $(B)/inboxd $(D)$(SBINDIR)/inboxd
	$(Q)$(INSTALL) -m 0755 $(B)/inboxctl $(D)$(BINDIR)/inboxctl
	$(Q)$(INSTALL) -m 0644 $(SHIPPED_HANDLERS) $(D)$(HANDLERDIR)/
	$(Q)$(INSTALL) -m 0644 $(PUBLIC_HEADERS) $(D)$(INCLUDEDIR)/inboxd/
	$(Q)$(call put,conf/inboxd.pc.in,$(PKGCONFIGDIR)/inboxd.pc)
	$(Q)$(call put,systemd/inboxd.service,$(UNITDIR)/inboxd.service)
	$(Q)$(call put,systemd/inboxd@.service,$(UNITDIR)/inboxd@.service)
	$(Q)$(call put,systemd/inboxd.sysusers,$(SYSUSERSDIR)/inboxd.conf)
	$(Q)$(call put,systemd/inboxd.tmpfiles,$(TMPFILESDIR)/inboxd.conf)
	$(Q)$(foreach m,$(MAN),$(call put,$(m),$(call man_place,$(m))) &&) true
	$(Q)$(INSTALL) -m 0644 conf/completion/inboxctl.bash $(D)$(BASHCOMPDIR)/inboxctl
	$(Q)ln -sf inboxctl $(D)$(BASHCOMPDIR)/inboxd
	$(Q)$(INSTALL) -m 0644 conf/completion/inboxctl.zsh $(D)$(ZSHCOMPDIR)/_inboxctl
	$(Q)$(INSTALL) -m 0644 README.md CHANGELOG.md LICENSE $(D)$(DOCDIR)/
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
uninstall:
	@test -n "$(D)" || ! systemctl is-active --quiet 'inboxd*' 2>/dev/null || { \
	  echo "inboxd still runs; first: systemctl disable --now inboxd, and each inboxd@NAME" >&2; exit 1; }
	$(Q)rm -f $(D)$(SBINDIR)/inboxd $(D)$(BINDIR)/inboxctl $(D)$(PKGCONFIGDIR)/inboxd.pc \
	  $(D)$(UNITDIR)/inboxd.service $(D)$(UNITDIR)/inboxd@.service \
	  $(D)$(SYSUSERSDIR)/inboxd.conf $(D)$(TMPFILESDIR)/inboxd.conf \
	  $(D)$(BASHCOMPDIR)/inboxctl $(D)$(BASHCOMPDIR)/inboxd $(D)$(ZSHCOMPDIR)/_inboxctl \
	  $(foreach m,$(MAN),$(D)$(call man_place,$(m))) \
	  $(addprefix $(D)$(HANDLERDIR)/,$(notdir $(SHIPPED_HANDLERS))) \
	  $(addprefix $(D)$(INCLUDEDIR)/inboxd/,$(notdir $(PUBLIC_HEADERS))) \
	  $(addprefix $(D)$(DOCDIR)/,README.md CHANGELOG.md LICENSE inboxd.schema.json $(addprefix examples/,$(notdir $(EXAMPLES))) \
	    $(addprefix monitoring/,$(notdir $(MONITORING))))
	@for d in $(HANDLERDIR) $(dir $(HANDLERDIR)) $(INCLUDEDIR)/inboxd $(DOCDIR)/examples $(DOCDIR)/monitoring $(DOCDIR); do \
	  rmdir "$(D)$$d" 2>/dev/null || true; done

clean:
	rm -rf build

# ---- packages --------------------------------------------------------------------------------
DEB_REVISION ?= 1
deb:
	$(Q)tests/deps.sh deb
	$(Q)conf/debian/build.sh $(VERSION)-$(DEB_REVISION)

IMAGE_PACKAGES ?=
image: deb
	$(Q)tests/deps.sh image
	$(Q)conf/image/build.sh $(VERSION) $(IMAGE_PACKAGES)

check-packages: check-deb check-image

RELEASES ?= bookworm trixie
check-deb:
	$(Q)tests/deps.sh packages
	$(Q)$(foreach r,$(RELEASES),tests/packages/boot.sh $(r) &&) true

check-image: image
	$(Q)tests/deps.sh packages
	$(Q)tests/packages/image.sh $(VERSION)

# ---- help ------------------------------------------------------------------------------------
define HELP
Targets
  all                 programs and handlers, in build/VARIANT/ (the default)
  check               what every change must pass, in less than seven minutes on two cores
  check-all           every check-* target at its full size (check-packages only as root), and lint, demo, fuzz, coverage,
                      bench-programs and VARIANT=asan check; goes on after a failure and ends with a list
  check-unit          unit tests; SUITES=name... for some
  check-integration   tests against private servers of RabbitMQ and PostgreSQL; SUITES=name... for some
  check-runners       check-all forgets no target; .ci/run leaves no process behind
  check-install       what install and uninstall put, leave and remove
  check-examples      handlers built outside the tree against what install puts
  check-released      data, handlers, configurations and names of each release still work; SUITES=name... for some
  release-record      builds the release COMMIT and writes tests/released/COMMIT/, which check-released reads
  check-newest        the integration tests on RabbitMQ 4.2 and PostgreSQL 18, and the core ones on PostgreSQL 14;
                      micromamba installs these; SUITES=name... for some
  check-publishers    messages of clients in other languages, of MQTT and STOMP
  check-drivers       programs of handler: exec with fifteen drivers and ORMs
  check-differential  generated programs and statements leave the same tables under inboxd as on PostgreSQL itself;
                      a quarter of an hour; check runs the first 300
  check-completion    the tab key in a real bash and a real zsh
  check-systemd       the units are valid and locked down
  check-monitoring    alert rules, dashboard and metrics, with a real Prometheus; what ten faults look like
  check-page          the page in a real Chromium; pictures in build/VARIANT/page/
  screenshot          the README's picture of the page
  check-packages      check-deb and check-image; they need root and a mirror of Debian
  check-deb           the packages and the service, under a real systemd in a container of each of RELEASES
  check-image         the container image, run by podman
  check-instructions  instructions per message of worker and consumer, against tests/instructions/expected
  check-faults        a process held at each point of a message's way while something goes away, and
                      all faults at random for INBOXD_FAULT_SECONDS; SUITES=name... for some
  check-programs      what check runs; faults-build is its half with fault points
  faults-programs     what check-faults runs; with VARIANT=faults
  check-model         the protocol's models, state by state, in a quarter of an hour; CHECKS=PATTERN for some
  check-kills         its kill -9 tests at full size, INBOXD_TEST_MESSAGES=200000
  check-program-kills programs of the handler exec are killed, their workers, and the daemon; beside it the same
                      under Celery; INBOXD_TEST_MESSAGES=2000 is quick
  check-memory        its test that memory does not grow, over as many
  demo                real messages, duplicates among them, and the sums
  bench               inboxd beside the least that a program must do and what people write themselves, in
                      12 minutes; QUICK=1 in two
  bench-retention     latency at 500 messages a second while 2 000 000 old keys are deleted; 30 minutes
  bench-large         claims in an inbox of 30 000 000 random keys, against an empty one; about 12 minutes,
                      some GB of disk
  bench-sized         the same on a server with enough buffers and WAL for it; 14 minutes, 4 GB of buffers,
                      up to 16 GB of WAL
  bench-programs      what bench runs of ours
  coverage            tests of COVERAGE_OF with line coverage: build/cov/coverage/index.html
  fuzz                each target of tests/fuzz/ for FUZZ_SECONDS, with clang
  lint                lint-tools lint-new lint-licence lint-scripts lint-includes lint-headers lint-cppcheck lint-tidy
  lint-tools          the packages that lint needs
  lint-new            the linters of its language on each file that is new since d704742, committed or not
  check-lint          lint-new finds an error in each language, and leaves older and moved files alone
  lint-licence        every file says its licence
  lint-scripts        shellcheck over the scripts
  lint-includes       files include each other in no circle
  lint-headers        every header compiles alone, the public ones as C99 and C++ too
  lint-cppcheck       cppcheck over src/
  lint-tidy           clang-tidy, file by file
  format              clang-format all sources in place
  install             programs, handlers, header, units, manual; never overwrites a configuration
  uninstall           removes what install put, but for the configuration
  deb                 Debian packages inboxd and inboxd-dev, in build/deb/
  image               container image, as build/image/inboxd.tar; needs root
  clean               removes build/
  help                this text
Variables
  VARIANT=release     release debug asan tsan cov faults fuzz
  WERROR=1            warnings are errors
  V=1                 shows the commands
  CC=cc               compiler
  CXX=g++             C++ compiler, for lint-headers and the test of a C++ handler
  CFLAGS= CPPFLAGS= LDFLAGS=   yours, behind ours
  PKG_CONFIG INSTALL CLANG CLANG_FORMAT CLANG_TIDY CPPCHECK SHELLCHECK   programs used
  INBOXD_TEST_LANES=  how many tests run side by side; four for each processor
  INBOXD_TEST_PGBIN= INBOXD_TEST_RABBITBIN=   directories with the programs of other servers than Debian's
  INBOXD_TEST_CACHE=  where check-newest installs its servers; ~/.cache/inboxd-test, for root /var/cache/inboxd-test
  INBOXD_TEST_QUICK=  1: large tests at a smaller size, as in check
  CK_TIMEOUT_MULTIPLIER=   stretches the deadlines of tests, for slow machines; 2 in check
  INBOXD_FAULT_SECONDS=180 INBOXD_FAULT_SEED=   of the random run of check-faults
  DIFFERENTIAL_SEED=0 DIFFERENTIAL_COUNT=20000   the first seed of check-differential, and the number of programs
  DIFFERENTIAL_OPTIONS=   such as --keep-going or --mode long; tests/differential/run.sh --help lists them
  QUICK=              1: bench does the shortest round only
  COMMIT=             the commit that release-record records
  FUZZ_SECONDS=60     for each target
  COVERAGE_OF=check-unit   targets that coverage runs
  DEB_REVISION=1      what follows the version in the names of the packages
  IMAGE_PACKAGES=     further packages of Debian in the image, such as python3-psycopg2
  MIRROR= SECURITY_MIRROR=   of Debian, for image and check-packages; by default those of this host's apt
  RELEASES="bookworm trixie"   where check-deb runs
  B=build/VARIANT     where everything is built
  DESTDIR=            put in front of every path by install and uninstall
  PREFIX=/usr/local   beneath it BINDIR, SBINDIR, LIBDIR, INCLUDEDIR, MANDIR, DOCDIR
  SYSCONFDIR=/etc     holds inboxd/inboxd.yaml
  BINDIR=PREFIX/bin   inboxctl
  SBINDIR=PREFIX/sbin inboxd
  LIBDIR=PREFIX/lib   beneath it HANDLERDIR and PKGCONFIGDIR
  INCLUDEDIR=PREFIX/include   inboxd/handler.h
  MANDIR=PREFIX/share/man     manual pages
  DOCDIR=PREFIX/share/doc/inboxd   this README and the examples
  PKGCONFIGDIR=LIBDIR/pkgconfig    inboxd.pc
  HANDLERDIR=LIBDIR/inboxd/handlers   where handlers are looked for unless configured
  UNITDIR=PREFIX/lib/systemd/system   units
  SYSUSERSDIR=PREFIX/lib/sysusers.d   the user inboxd
  TMPFILESDIR=PREFIX/lib/tmpfiles.d   directories
  BASHCOMPDIR=PREFIX/share/bash-completion/completions   completion for bash
  ZSHCOMPDIR=PREFIX/share/zsh/site-functions             completion for zsh
endef
help:
	@: $(info $(HELP))

.DEFAULT_GOAL := all
.DELETE_ON_ERROR:
.SECONDARY:
-include $(OBJECTS:.o=.d) $(patsubst %.c,$(B)/pic/%.d,$(EXEC_SRC) $(HTTP_SRC)) $(HANDLERS:.so=.d) $(TEST_HANDLERS:.so=.d)
.PHONY: bench-large bench-sized bench-retention check-page screenshot all check check-all check-unit check-install check-systemd check-monitoring check-examples check-instructions check-integration check-publishers check-drivers check-programs check-faults faults-build faults-programs check-model check-kills check-program-kills check-memory demo bench bench-programs coverage fuzz format install uninstall clean help
.PHONY: check-completion lint lint-tools lint-licence lint-scripts lint-includes lint-headers lint-cppcheck lint-tidy
.PHONY: check-released release-record check-differential check-newest
.PHONY: deb image check-packages check-deb check-image
.PHONY: lint-new check-lint check-runners
