# SPDX-License-Identifier: MIT
# Builds and runs the tests, the demo and the benchmarks; a part of the Makefile.

### CLANG=clang-22: the compiler for fuzz
CLANG ?= clang-22
$(call once,CHECK_LIBS,$(PKG_CONFIG) --libs check)
TEST_CPPFLAGS := -Itests/unit -Itests/harness

# ---- what is built ---------------------------------------------------------------------------
UNIT_SRC := $(sort $(wildcard tests/unit/*.c tests/unit/*/*.c tests/unit/*/*/*.c))
HARNESS_SRC := $(sort $(wildcard tests/harness/*.c))
INTEGRATION_SRC := $(sort $(wildcard tests/integration/*/*.c tests/kernel/runner/*.c))
FAULTS_SRC := $(sort $(wildcard tests/crashes/faults/*.c))
PUBLISHERS_SRC := $(sort $(wildcard tests/clients/publishers/*.c))
BENCH_SRC := $(sort $(wildcard tests/speed/bench/*.c))
INSTRUCTIONS_SRC := tests/speed/instructions/neighbours.c
PROXY_SRC := tests/harness/proxy.c tests/harness/wire.c
TEST_HANDLERS := $(patsubst tests/harness/handlers/%,$(B)/tests/handlers/%.so, \
  $(basename $(wildcard tests/harness/handlers/*.c tests/harness/handlers/*.cc)))
TEST_OBJECTS := $(call obj,$(UNIT_SRC) $(HARNESS_SRC) $(INTEGRATION_SRC) $(FAULTS_SRC) $(PUBLISHERS_SRC) \
  $(filter-out %/bench_handler.c %/small.c,$(BENCH_SRC)) $(INSTRUCTIONS_SRC) $(wildcard tests/generated/fuzz/*.c))
TEST_PLACES_IN := $(addprefix tests/unit/,config/test_config.c config/test_print.c config/test_service.c \
  handlers/test_exec_command.c handlers/test_exec_explain.c)

$(eval $(call remember,$(B)/test-sources,$$(UNIT_SRC) $$(HARNESS_SRC) $$(INTEGRATION_SRC) $$(FAULTS_SRC)))
$(B)/test-sources: tests/tests.mk
	@touch $@

$(B)/obj/tests/%.o: OUR_CPPFLAGS += $(TEST_CPPFLAGS)
$(call obj,$(TEST_PLACES_IN)): $(B)/places
$(call obj,$(TEST_PLACES_IN)): OUR_CPPFLAGS += $(PLACES)
# The tests take longer to optimise than to run.  But the benchmark measures through the forwarder.
$(call obj,$(filter-out $(PROXY_SRC),$(UNIT_SRC) $(HARNESS_SRC) $(INTEGRATION_SRC) $(FAULTS_SRC))): \
  MODE += -O0 -U_FORTIFY_SOURCE $(if $(SANITIZERS),-fno-sanitize=undefined)

$(B)/tests/unit: $(call obj,$(UNIT_SRC) $(PROXY_SRC)) $(CTL_LIB) $(ROLE_LIB) $(LIB) $(B)/test-sources
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

$(B)/tests/integration: $(call obj,$(INTEGRATION_SRC) $(HARNESS_SRC) tests/unit/unit.c tests/unit/mq/certs.c \
  tests/unit/relay/talk.c) $(ROLE_LIB) $(LIB) $(B)/test-sources
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

# The tests of faults and publishers use the harness of the integration tests, without their suites.
$(B)/faults/tests/faults: $(call obj,$(FAULTS_SRC))
$(B)/tests/publishers: $(call obj,$(PUBLISHERS_SRC))
$(B)/faults/tests/faults $(B)/tests/publishers: $(call obj,$(HARNESS_SRC) tests/unit/unit.c) $(LIB) $(B)/test-sources
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(CHECK_LIBS) $(PKG_LIBS) -ldl -lm

# Builds the programs with fault points.  Only the files that have one are compiled again; the linker takes these
# objects instead of those in the libraries.
FAULT_OBJECTS := $(patsubst %.c,$(B)/faults/obj/%.o,$(shell grep -lE 'FAULT\b|INBOXD_FAULTS' $(LIB_SRC) $(ROLE_SRC)))
$(B)/faults/obj/%.o: %.c $(B)/flags $(B)/places | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,CC)
	$(Q)$(COMPILE) $(PLACES) -DINBOXD_FAULTS -c -o $@ $<

$(B)/faults/inboxd: $(call obj,src/main.c)
$(B)/faults/inboxctl: $(call obj,src/ctl/main.c)
$(B)/faults/inboxd $(B)/faults/inboxctl: $(FAULT_OBJECTS) $(CTL_LIB) $(ROLE_LIB) $(LIB)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

### faults-programs: builds what check-faults runs
faults-programs: all $(addprefix $(B)/faults/,inboxd inboxctl tests/faults) $(TEST_HANDLERS)
	$(Q)ln -sfnr $(B)/handlers $(B)/faults/handlers && ln -sfnr $(B)/tests/handlers $(B)/faults/tests/handlers

# The variant `kernel` counts the branches of the kernel's files, for tests/kernel/trials.py.
ifeq ($(VARIANT),kernel)
KERNEL_SRC := $(sort $(filter src/%.c,$(file <tests/kernel/files.txt) $(file <tests/kernel/beside.txt)))
KERNEL_OBJECTS := $(call obj,$(KERNEL_SRC)) $(KERNEL_SRC:%.c=$(B)/faults/obj/%.o)
$(KERNEL_OBJECTS): tests/kernel/files.txt tests/kernel/beside.txt
$(KERNEL_OBJECTS): MODE += -fprofile-instr-generate -fcoverage-mapping -fprofile-update=atomic \
  -mllvm -runtime-counter-relocation
OUR_LDFLAGS += -fprofile-instr-generate -fuse-ld=lld
endif

# In the benchmark, load publishes, inboxd is measured against plain and floor, and distance adds a delay.
BENCH := $(addprefix $(B)/tests/bench/,load plain floor distance)
$(B)/tests/bench/plain: $(LIB)
$(B)/tests/bench/distance: $(call obj,$(PROXY_SRC))
$(BENCH): $(B)/tests/bench/%: $(B)/obj/tests/speed/bench/%.o $(B)/obj/tests/speed/bench/amqp.o
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS)

$(B)/tests/bench/bench.so: tests/speed/bench/bench_handler.c $(B)/flags | $(B)/.libraries
	$(plugin)
$(B)/tests/bench/%.so: tests/speed/bench/%.c tests/speed/bench/%.h $(B)/flags | $(B)/.libraries
	$(plugin)

$(B)/tests/bench/inbox_rows: $(B)/obj/tests/speed/bench/inbox_rows.o $(LIB)
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

### bench-programs: builds what bench runs of ours
bench-programs: all $(BENCH) $(addprefix $(B)/tests/bench/,inbox_rows bench.so small.so orders.so)

$(B)/tests/neighbours: $(call obj,$(INSTRUCTIONS_SRC)) $(LIB)
	@mkdir -p $(@D)
	$(call say,LD)
	$(LINK) $(PKG_LIBS) -ldl

$(B)/tests/handlers/%.so: tests/harness/handlers/%.c $(B)/flags | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CC) -D_GNU_SOURCE -Isrc/include -std=gnu23 -g -O1 -fPIC $(PQ_CFLAGS) -MMD -MP -shared -o $@ $<

$(B)/tests/handlers/%.so: tests/harness/handlers/%.cc $(B)/flags | $(B)/.libraries
	@mkdir -p $(@D)
	$(call say,SO)
	$(Q)$(CXX) -Isrc/include -std=c++23 -Wall -Wextra -g -O1 -fPIC -MMD -MP -shared -o $@ $<

# ---- what runs them --------------------------------------------------------------------------
RUN := $(Q)exec tests/run.sh
PYTHON_RUN := $(Q)exec tests/run.py
## SUITES=NAME...: only these parts of a target, such as plugins or plugins/test_routes
## SEED=N COUNT=M: generated tests run the Nth block of M cases; a failure prints its values
# $(call seeds,QUICK,FULL) takes the numbers of cases with and without INBOXD_TEST_QUICK.
count_of = $(or $(COUNT),$(if $(filter 1,$(INBOXD_TEST_QUICK)),$(1),$(2)))
seeds = --seed $$(($(or $(SEED),0) * $(call count_of,$(1),$(2)))) --count $(call count_of,$(1),$(2))
# Tests that kill no server and measure nothing run without fsync.
NO_DISK := --set fsync=off
# The programs with the longest tests run first, so that no lane is left alone with a long test at the end.
TEST_PROGRAMS := $(addprefix $(B)/,faults/tests/faults tests/integration tests/unit)
INTEGRATION := all $(B)/tests/integration $(TEST_HANDLERS)

# $(call prepare,PURPOSES,GOALS) is the first line of each test.  It installs the packages for these purposes of
# tests/deps.sh, and those that it takes to compile the goals.  Then it makes the goals, on all processors.
define prepare
$(Q)tests/deps.sh $(1) $(if $(2),build) $(if $(filter-out all,$(2)),unit)
$(if $(2),$(Q)+$(PROGRESS) $(MAKE) --no-print-directory $(if $(filter -j%,$(MAKEFLAGS)),,-j$$(nproc)) prepared \
  GOALS="$(2)")
endef
prepared: $(GOALS)
	@:

# Tests share the build and the place of their results, so they run one after the other, also with -j.
ifneq ($(filter-out %-programs,$(filter check% bench% demo,$(MAKECMDGOALS))),)
.NOTPARALLEL:
endif

# Each folder of tests/ has a target of its name.  These folders have several parts, each with a target check-PART.
PARTS_features := plugins poolers installation commits environment scheduling timeline page monitoring
PARTS_crashes := faults kills program-kills cluster database incidents
PARTS_generated := differential histories model fuzz
PARTS_clients := applications frameworks drivers publishers suites
PARTS_manual := docs schema examples demo
PARTS_packaging := install completion systemd oldest deb image
PARTS_speed := instructions footprint
PARTS_harness := runners
KINDS := features crashes generated clients manual packaging speed harness
# $(call part,PART/SUITE) runs one value of SUITES.
part_in = $(firstword $(subst /, ,$(1)))
part = $(if $(filter $(call part_in,$(1)),$(PARTS_$*)),,$(error $@ has no part $(1), only: $(PARTS_$*))) \
  $(MAKE) --no-print-directory $(addprefix $(if $(filter demo fuzz,$(1)),,check-),$(call part_in,$(1))) \
  SUITES='$(patsubst /%,%,$(patsubst $(call part_in,$(1))%,%,$(1)))'
.PHONY: check-features check-crashes check-generated check-clients check-manual check-packaging check-speed check-harness
## check-features: plugins poolers installation commits environment scheduling timeline page
##  monitoring
## check-crashes: faults kills program-kills cluster database incidents
## check-generated: differential histories model fuzz
## check-clients: applications frameworks drivers publishers suites
## check-manual: docs schema examples demo
## check-packaging: install completion systemd oldest deb image; needs root
## check-speed: instructions footprint
## check-harness: runners
$(KINDS:%=check-%): check-%:
	$(Q)+$(foreach suite,$(or $(SUITES),$(PARTS_$*)),$(call part,$(suite)) &&) true

### check-packages: check-deb and check-image; they need root, micromamba and a mirror of Debian
check-packages: check-deb check-image

## check-unit: functions in C, without servers
check-unit:
	$(call prepare,,$(B)/tests/unit $(TEST_HANDLERS))
	$(RUN) $(B)/tests/unit -- $(SUITES)

## check-integration: the daemon and inboxctl against real servers, in C
check-integration:
	$(call prepare,check,$(INTEGRATION))
	$(RUN) $(B)/tests/integration -- $(SUITES)

# Tests with the newest servers, and the oldest PostgreSQL.  It needs micromamba.
check-newest check-newest-core check-sanitizers: export INBOXD_TEST_QUICK ?= 1
check-newest check-newest-core: export CK_TIMEOUT_MULTIPLIER ?= 2
check-newest-core check-sanitizers: export INBOXD_TEST_SLOW ?= skip
### check-newest: the integration tests on the newest RabbitMQ and PostgreSQL, and the core ones on PostgreSQL 14;
###  micromamba installs these
### check-newest-core: only the core ones, on the newest servers
check-newest check-newest-core:
	$(call prepare,check,$(INTEGRATION))
	$(Q)tests/harness/newest.sh $(if $(filter %-core,$@),--core) $(B)/tests/integration $(SUITES)

# Runs the unit and integration tests and those of real commits under ASan and UBSan.  A share has all unit tests.
SANITIZED := $(Q)exec tests/harness/sanitized.sh
ASAN := build/asan
check-sanitizers: export CK_TIMEOUT_MULTIPLIER ?= 4
### check-sanitizers: the unit and integration tests, and check-commits, under ASan and UBSan
check-sanitizers:
	$(call prepare,check)
	$(Q)+$(MAKE) --no-print-directory -j$$(nproc) VARIANT=asan B=$(ASAN) sanitized-programs
	$(SANITIZED) env -u INBOXD_TEST_SHARE tests/run.sh $(ASAN)/tests/unit --
	$(SANITIZED) tests/run.sh $(ASAN)/tests/integration -- $(SUITES)
	$(SANITIZED) tests/run.py $(NO_DISK) $(ASAN) tests/features/commits
### sanitized-programs: builds what check-sanitizers runs
sanitized-programs: $(INTEGRATION) $(B)/tests/unit

### check-publishers: messages of clients in other languages, of MQTT, STOMP and AMQP 1.0
check-publishers:
	$(call prepare,publishers,all $(B)/tests/publishers $(TEST_HANDLERS))
	$(Q)tests/clients/publishers/run.sh $(B)/tests/publishers

# Runs programs of `handler: exec` with every driver; with INBOXD_TEST_DIRECT=1 they run without inboxd.
### check-drivers: programs of handler: exec with fifteen drivers and ORMs
check-drivers:
	$(call prepare,drivers,$(INTEGRATION))
	$(Q)tests/clients/drivers/run.sh $(B)/tests/integration

### check-applications: the adapters, as installed; applications of each framework under their own workers and under
###  inboxd; at full size also check-contest
check-applications:
	$(call prepare,applications,all)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/clients/applications $(SUITES)
	$(if $(SUITES)$(filter 1,$(INBOXD_TEST_QUICK)),,$(Q)$(MAKE) --no-print-directory check-contest)

### check-frameworks: Celery, Symfony and NestJS behave as under their own workers, on each supported version
check-frameworks:
	$(call prepare,frameworks,all)
	$(PYTHON_RUN) $(NO_DISK) --set max_connections=400 $(B) tests/clients/frameworks/main.py \
	  $(FRAMEWORKS_OPTIONS) $(SUITES)

# Runs the applications with kills.  It also measures their rates, so one test runs at a time.
### check-contest: the same applications with kills: lost and doubled rows, and rates
check-contest:
	$(call prepare,frameworks,all)
	$(PYTHON_RUN) --lanes 1 $(B) tests/clients/applications $(or $(SUITES),contest)

check-cluster: export INBOXD_TEST_DEADLINE ?= 180
### check-cluster: three nodes of RabbitMQ, a standby of PostgreSQL and two daemons, with failovers under load; a shard
###  is added as the manual says; SUITES=test_failover or test_shards for one
check-cluster:
	$(call prepare,harness,all)
	$(PYTHON_RUN) --lanes 1 --no-servers $(B) tests/crashes/cluster $(SUITES)

check-database: export INBOXD_TEST_DEADLINE ?= 120
### check-database: dumps, restores, failovers, copies, moves, outages and clocks of PostgreSQL, under load with each
###  kind of work; SUITES=test_operations.Failover for one kind
check-database:
	$(call prepare,pooler,all $(B)/tests/handlers/effect.so $(B)/tests/handlers/hook.so $(B)/tests/handlers/preload_clock.so)
	$(PYTHON_RUN) $(B) tests/crashes/database $(SUITES)

# Good messages keep coming while something goes wrong.  The tests mostly wait, so many run at once.  It needs micromamba.
.PHONY: check-incidents
check-incidents: export INBOXD_TEST_LANES ?= 12
### check-incidents: good messages keep flowing beside bad ones, locks, outages, full disks and policies, on RabbitMQ
###  4; twenty minutes with the default timers
check-incidents:
	$(call prepare,harness,all $(B)/tests/handlers/preload_clock.so)
	$(Q)exec tests/harness/newest.sh --broker tests/run.py $(NO_DISK) --set max_connections=400 \
	  --plugins rabbitmq_management,rabbitmq_federation $(B) tests/crashes/incidents $(SUITES)

# These targets test what was just built, each in a directory of its own.
# `make check` skips the examples of the pages, and so needs neither PHP nor Node.js.
check-docs: DOCS_PURPOSE = $(if $(filter skip,$(INBOXD_TEST_SLOW)),,docs)
### check-docs: links, paths and examples of all pages
### check-examples: handlers built outside the tree against what install puts
### check-install: what install and uninstall put, leave and remove
check-install check-docs check-examples:
	$(call prepare,check $(DOCS_PURPOSE),all)
	$(Q)$(wildcard tests/*/$(@:check-%=%)/run.sh) "$(MAKE_COMMAND)" $(B)

### check-schema: sql/schema.sql is fresh, and docs/sql-reference.md lists the public functions and views
check-schema:
	$(call prepare,harness,all)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/manual/schema $(SUITES)

### schema: renews sql/schema.sql after a change of a table
schema:
	$(call prepare,harness,all)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/manual/schema/tables.py

## check-released: the data of each release, and the programs of the last one, still work
check-released:
	$(call prepare,check frameworks plugins,all)
	$(PYTHON_RUN) --set max_connections=800 $(B) tests/released $(SUITES)

### COMMIT=: the release of release-record and release-show
COMMIT ?=
### release-record: builds the release COMMIT, and writes tests/released/recordings/COMMIT/ for check-released
release-record:
	@test -n "$(COMMIT)" || { echo "name the released commit: make release-record COMMIT=HASH" >&2; exit 64; }
	$(call prepare,check)
	$(PYTHON_RUN) $(B) tests/released/add.py '$(COMMIT)'

### FILE=: the file that release-show prints, such as dump.sql
FILE ?=
RECORDED = tests/released/recordings/$(COMMIT)/stored.tar.xz
### release-show: lists the files in which the release COMMIT has stored its data, or prints FILE
release-show:
	@test -f '$(RECORDED)' || { echo "set COMMIT to one of:" $$(ls tests/released/recordings) >&2; exit 64; }
	@$(if $(FILE),tar -xf '$(RECORDED)' --to-command='gzip -cdf' '$(FILE)',tar -tvf '$(RECORDED)')

### check-completion: the tab key in a real bash and a real zsh
check-completion:
	$(call prepare,completion,all)
	$(Q)tests/packaging/completion/run.py $(B)

# Builds with the libraries of RHEL 9, and runs the tests of the code that differs there.  It needs micromamba.
OLDEST := build/oldest
.PHONY: check-oldest
### check-oldest: a build with glibc 2.34 and the libraries of RHEL 9, which micromamba installs
check-oldest:
	$(call prepare,build plugins)
	$(Q)tests/packaging/oldest/build.sh "$(MAKE_COMMAND)" $(OLDEST)
	$(PYTHON_RUN) $(NO_DISK) $(OLDEST) tests/packaging/oldest
	$(PYTHON_RUN) $(NO_DISK) $(OLDEST) tests/features/plugins test_crashes test_linking test_runtimes

### check-systemd: the units are valid and locked down
check-systemd:
	$(call prepare,systemd,all)
	$(Q)tests/packaging/systemd/run.sh $(B)

### check-monitoring: alert rules, dashboard and metrics, with a real Prometheus; what ten faults look like
check-monitoring:
	$(call prepare,monitoring,all $(B)/tests/handlers/effect.so)
	$(PYTHON_RUN) $(B) tests/features/monitoring/faults.py $(SUITES)

### check-page: the web UI in a real Chromium; pictures in build/VARIANT/logs/page/
check-page:
	$(call prepare,page,all)
	$(PYTHON_RUN) --lanes 1 $(NO_DISK) $(B) tests/features/page $(SUITES)

### screenshot: renews the manual's pictures of the web UI
screenshot:
	$(call prepare,page,all)
	$(PYTHON_RUN) $(B) tests/features/page/screenshot.py docs/page.png
	$(PYTHON_RUN) $(B) tests/features/page/screenshot_history.py docs/history.png

### check-instructions: instructions per message of worker and consumer, against tests/speed/instructions/expected
check-instructions:
	$(call prepare,instructions,all $(B)/tests/neighbours)
	$(Q)tests/speed/instructions/run.sh $(B) $(VARIANT) $(filter-out cc gcc,$(CC)) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS)

# Counts what a message costs PostgreSQL.  Page images and autovacuum would add WAL and transaction ids at random.
### FOOTPRINT_OPTIONS=: of check-footprint, such as --verbose; --help lists them
FOOTPRINT_OPTIONS ?=
.PHONY: check-footprint
### check-footprint: what a message costs PostgreSQL, against the tables of docs/speed.md
check-footprint:
	$(call prepare,harness,all)
	$(PYTHON_RUN) $(NO_DISK) $(addprefix --set ,shared_preload_libraries=pg_stat_statements full_page_writes=off \
	  autovacuum=off log_parameter_max_length=0) $(B) tests/speed/footprint/footprint.py $(FOOTPRINT_OPTIONS)

# These targets run the tests of kills and of memory with ten times as many messages.
check-kills check-memory: export INBOXD_TEST_MESSAGES ?= 200000
check-kills: SUITES := integration/kills integration/outside integration/streams
check-memory: SUITES := integration/messages
check-memory: export INBOXD_TEST_ONLY := memory_does_not_grow
check-memory: export CK_TIMEOUT_MULTIPLIER ?= 5
### check-memory: memory does not grow over 200 000 messages
### check-kills: the integration tests with kill -9 at full size, INBOXD_TEST_MESSAGES=200000
check-kills check-memory:
	$(call prepare,check,$(INTEGRATION))
	$(RUN) $(B)/tests/integration -- $(SUITES)

check-program-kills: INBOXD_TEST_MESSAGES ?= 10000
### check-program-kills: programs of the handler exec are killed, their workers, and the daemon; beside it the same
###  under Celery; INBOXD_TEST_MESSAGES=2000 is quick
check-program-kills:
	$(call prepare,kills,all)
	$(PYTHON_RUN) $(B) tests/crashes/kills/kills.py $(INBOXD_TEST_MESSAGES)
	$(PYTHON_RUN) $(B) tests/crashes/kills/real_commits.py $(INBOXD_TEST_MESSAGES)

### DIFFERENTIAL_OPTIONS=: such as --keep-going or --mode long; --help lists them
DIFFERENTIAL_OPTIONS ?=
### check-differential: generated programs and statements leave the same tables under inboxd as on PostgreSQL itself; a
###  quarter of an hour; check runs the first 100; at full size also check-neighbours
check-differential:
	$(call prepare,harness,all $(B)/tests/handlers/runs_statements.so)
	$(PYTHON_RUN) $(NO_DISK) --set autovacuum_naptime=10s $(B) tests/generated/differential/main.py \
	  $(call seeds,100,20000) $(DIFFERENTIAL_OPTIONS)
	$(if $(DIFFERENTIAL_OPTIONS)$(filter 1,$(INBOXD_TEST_QUICK)),,$(Q)$(MAKE) --no-print-directory check-neighbours)

# Runs backlogs beside a neighbour, under inboxd and under a plain consumer.  The tests mostly wait, so many run at once.
.PHONY: check-neighbours
check-neighbours: export INBOXD_TEST_LANES ?= 24
### check-neighbours: backlogs beside locks, migrations, limits and bad messages give the same tables as under a plain
###  consumer, in the same order and nearly as soon; five minutes with the default timers
check-neighbours:
	$(call prepare,harness,all)
	$(PYTHON_RUN) $(NO_DISK) --set max_connections=800 --set track_commit_timestamp=on $(B) \
	  tests/generated/differential/neighbours $(SUITES)

### SUITES_OPTIONS=: of check-suites, such as --commit at_end; --help lists them
SUITES_OPTIONS ?=
### check-suites: the tests of PostgreSQL, psycopg2, node-postgres and Django give the same results directly and under
###  commit: real; needs a mirror with Debian's sources
check-suites:
	$(call prepare,suites,all)
	$(PYTHON_RUN) --no-servers $(B) tests/clients/suites/main.py $(SUITES_OPTIONS) $(SUITES)

### HISTORIES_OPTIONS=: such as --keep-going; --help lists them, and explains the steps
HISTORIES_OPTIONS ?= $(if $(filter 1,$(INBOXD_TEST_QUICK)),--length 8 --lanes 16 --shrink 0)
### HISTORY=: a seed, or steps: check-histories runs only this history
HISTORY ?=
### check-histories: histories of messages, failures, operators and configurations, checked by a reference model; a
###  quarter of an hour; check runs the fixed ones and four generated ones
check-histories:
	$(call prepare,harness,all $(B)/tests/handlers/preload_clock.so)
	$(PYTHON_RUN) $(NO_DISK) --set max_connections=800 $(B) tests/generated/histories/main.py $(HISTORIES_OPTIONS) \
	  $(if $(HISTORY),--only '$(HISTORY)',--fixed $(call seeds,4,1000))

CHECKS ?=
### check-model: the protocol's models, state by state, in a quarter of an hour; CHECKS=PATTERN for some
check-model:
	$(call prepare,model)
	$(Q)tests/generated/model/run.sh '$(CHECKS)'

check-faults check check-slow check-kernel: export INBOXD_TEST_SHIPPED = $(abspath $(B))
### check-faults: a process held at each point of a message's way while something goes away, and all faults at random
###  for INBOXD_FAULT_SECONDS
check-faults:
	$(call prepare,check,faults-programs)
	$(RUN) $(B)/faults/tests/faults -- $(SUITES)

### check-programs: builds what check runs
check-programs: $(INTEGRATION) $(B)/tests/unit faults-programs

KERNEL_TARGETS := check-kernel check-coverage check-mutants
$(call once,KERNEL_TESTS,grep '^[a-z]' tests/kernel/tests.txt)

# The target check is what every change must pass, in six to nine minutes on two cores: large tests at a smaller size, of
# the faults a part of the grid (another one for each row), and no test that is marked SLOW.  Its lanes keep all
# processors busy, so deadlines are longer.
check check-slow $(KERNEL_TARGETS): export INBOXD_TEST_QUICK ?= 1
check check-slow $(KERNEL_TARGETS): export CK_TIMEOUT_MULTIPLIER ?= 2
check check-slow $(KERNEL_TARGETS): export INBOXD_FAULT_STRIDE ?= 8
check check-slow $(KERNEL_TARGETS): export INBOXD_FAULT_KILLS ?= 50
check check-slow $(KERNEL_TARGETS): export INBOXD_FAULT_SECONDS ?= 30
check check-slow check-kernel: export INBOXD_TEST_KERNEL = $(KERNEL_TESTS)
check check-kernel: export INBOXD_TEST_SLOW ?= $(if $(INBOXD_TEST_ONLY),all,skip)
check: export DIFFERENTIAL_OPTIONS := --lanes 2
## check: the tests that every change must pass, in six to eleven minutes on two cores
check:
	$(call prepare,check,check-programs)
	$(RUN) check-differential check-histories check-install check-examples check-docs $(TEST_PROGRAMS)

.PHONY: check-kernel check-coverage check-mutants
check-kernel: export INBOXD_TEST_LANES ?= $(shell echo $$((2 * $$(nproc))))
## check-kernel: the code on which the guarantees rest, in two minutes; a part of check
check-kernel:
	$(call prepare,check,check-programs)
	$(RUN) $(TEST_PROGRAMS) -- $(or $(SUITES),$(KERNEL_TESTS))

# These two measure the tests of check-kernel, on a copy of the sources.
### MUTANTS_OPTIONS=: such as --files dedup, also for check-coverage; --help lists them
MUTANTS_OPTIONS ?=
check-coverage: override COUNT := 0
check-coverage check-mutants: export CLANG := $(CLANG)
### check-coverage: its tests take 95 % of the kernel's branches, also in processes that are killed
### check-mutants: its tests notice 90 % of a sample of planted defects; half an hour
check-coverage check-mutants:
	$(call prepare,mutants)
	@mkdir -p build/mutants
	$(PYTHON_RUN) --no-servers build/mutants tests/kernel/mutants.py --seed $(or $(SEED),0) --count $(or $(COUNT),60) \
	  $(MUTANTS_OPTIONS) $(SUITES)

check-slow: export INBOXD_TEST_SLOW := only
### check-slow: the tests that check leaves out, because they wait long or need much data
check-slow:
	$(call prepare,check,check-programs)
	$(RUN) $(TEST_PROGRAMS) -- $(SUITES)

# Runs every target that tests something, each in a make of its own and so at its full size.
## check-all: all tests at their full size, for hours; ends with a list of the results
### PART=1/1: 2/3 lets check-all run the second of every three targets
check-all:
	$(Q)+tests/harness/check-all.sh $(MAKE)

### check-runners: check-all forgets no target; each target installs its packages; the runners hide no failure and
###  leave no process behind
check-runners:
	$(call prepare,check,all $(B)/tests/unit)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/harness/runners $(SUITES)

.PHONY: check-commits check-environment check-scheduling check-timeline
### check-commits: programs with commit: real, and generated protocol messages through its proxy
### check-environment: startup settings, roles, search paths, poolers, tokens, memory limits, Protobuf and MessagePack
### check-scheduling: prefetch, due messages, groups, debounce, timeouts and recurring messages
### check-timeline: history, search, replay, rehearsal and erase
check-commits check-environment check-scheduling check-timeline:
	$(call prepare,check $(filter environment,$(@:check-%=%)),all)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/features/$(@:check-%=%) $(SUITES)

### POOLERS="1.18 1.24": the versions of PgBouncer behind which check-poolers runs other targets
POOLERS ?= 1.18 1.24
.PHONY: check-poolers
### check-poolers: a plugin behind PgBouncer 1.18 and 1.24 and Pgpool-II; then the kernel's scripts, the fault grid, a
###  failover and check-neighbours behind each PgBouncer; needs a mirror with Debian's sources
check-poolers:
	$(call prepare,poolers,all $(B)/tests/handlers/preload_clock.so)
	$(Q)tests/harness/pgbouncer.sh 1.18 >/dev/null && tests/harness/pgbouncer.sh 1.24 >/dev/null
	$(PYTHON_RUN) $(NO_DISK) --set max_connections=400 $(B) tests/features/poolers $(SUITES)
	$(if $(SUITES),,$(Q)+for version in $(POOLERS); do echo "=== behind PgBouncer $$version"; \
	  export INBOXD_TEST_POOLER_VERSION=$$version INBOXD_TEST_POOLER=$$(tests/harness/pgbouncer.sh $$version); \
	  $(MAKE) --no-print-directory check-kernel SUITES="kernel/worker kernel/host faults/grid" INBOXD_TEST_SLOW=all && \
	  $(MAKE) --no-print-directory check-database SUITES=test_operations INBOXD_TEST_ONLY=pooler INBOXD_TEST_SHARE= && \
	  $(MAKE) --no-print-directory check-neighbours || exit 1; done)

.PHONY: check-installation
### check-installation: forty consumers on two daemons beside an application; the budget of connections; workers: auto;
###  inboxctl profile; times by route
check-installation:
	$(call prepare,poolers,all $(B)/tests/bench/distance)
	$(PYTHON_RUN) $(NO_DISK) --set max_connections=400 $(B) tests/features/installation $(SUITES)

.PHONY: check-plugins
### check-plugins: plugins in C, C++, Rust and Go: their tests, crashes, debuggers, builds and rollbacks
check-plugins:
	$(call prepare,plugins,all)
	$(PYTHON_RUN) $(NO_DISK) $(B) tests/features/plugins $(SUITES)

# The demo's build is one line, unless V=1 or make -n asks for the commands.
demo: PROGRESS = $(if $(V)$(findstring n,$(firstword -$(MAKEFLAGS))),,tests/manual/demo/progress.sh)
## demo: a plugin and two other handlers get duplicates, and book each message once
demo:
	$(call prepare,demo,all)
	$(Q)tests/manual/demo/demo.sh $(B)

# QUICK=1 runs fewer contestants and messages, in two minutes.  BENCH_SETTINGS are for PostgreSQL;
# wal_level is for a peer, pg-transactional-outbox.
### QUICK=: 1: bench, bench-all and bench-width measure only the main ratios
QUICK ?=
bench-retention: BENCH_OPTIONS := --retention 2000000
bench-search: BENCH_OPTIONS := --search 10000000
bench-large: BENCH_OPTIONS := --large 30000000
bench-sized: BENCH_OPTIONS := --large 30000000 --sized
bench-sized: export BENCH_SETTINGS ?= shared_buffers=2560MB max_wal_size=7168MB
bench_with = $(PYTHON_RUN) $(addprefix --set ,track_commit_timestamp=on wal_level=logical $(BENCH_SETTINGS)) $(B) \
  tests/speed/bench/$(1).py $(B)/bench/$(2).json $(BENCH_OPTIONS) $(if $(QUICK),--quick)
.PHONY: bench-all
## bench: says for each speed target whether it is met, in ten minutes; QUICK=1 in two
### bench-all: inboxd beside what people write themselves, in all modes; half an hour
### bench-retention: latency at 500 messages a second while 2 000 000 old keys are deleted; 30 minutes
### bench-large: an inbox of 30 000 000 random keys against an empty one, and what doctor advises for it; about 15
###  minutes, 6 GB of disk
### bench-sized: the same on a server that follows this advice; 8 minutes, 2.5 GB of buffers, 7 GB of WAL
### bench-search: inboxctl find in a history of 10 000 000 messages; 6 GB of disk
bench bench-all bench-retention bench-large bench-sized bench-search:
	$(call prepare,bench poolers,bench-programs)
	$(Q)$(if $(filter bench,$@),mkdir -p $(B)/bench,tests/speed/bench/peers/install.sh $(B))
	$(call bench_with,$(if $(filter bench,$@),targets,bench),$@)
	$(if $(filter bench-all,$@),$(call bench_with,others,others))

.PHONY: bench-width
### bench-width: each feature beside a yardstick, for a usual and a large input; half an hour
bench-width:
	$(call prepare,harness plugins,all)
	$(PYTHON_RUN) $(addprefix --set ,shared_preload_libraries=pg_stat_statements log_connections=on max_connections=400) \
	  $(B) tests/speed/width/width.py $(BENCH_OPTIONS) $(if $(QUICK),--quick)

### COVERAGE_OF=check-unit: targets that coverage runs
COVERAGE_OF ?= check-unit
### coverage: tests of COVERAGE_OF with line coverage: build/cov/coverage/index.html
coverage:
	$(call prepare,lint)
	$(Q)$(MAKE) VARIANT=cov $(COVERAGE_OF)
	$(Q)lcov --quiet --capture --directory build/cov/obj/src --output-file build/cov/coverage.info
	$(Q)genhtml --quiet --output-directory build/cov/coverage build/cov/coverage.info
	@lcov --summary build/cov/coverage.info
	@echo "see build/cov/coverage/index.html"

# Runs each target for FUZZ_SECONDS, from what it found before; a crash leaves its input in build/fuzz/.
### FUZZ_SECONDS=60: for each target
FUZZ_SECONDS ?= 60
FUZZ := $(patsubst tests/generated/fuzz/%.c,$(B)/tests/%,$(wildcard tests/generated/fuzz/fuzz_*.c))
### fuzz: each target of tests/generated/fuzz/ for FUZZ_SECONDS, with clang
fuzz:
	$(call prepare,lint)
	$(Q)$(MAKE) VARIANT=fuzz CC="$(CLANG)" fuzz-all

fuzz-all: $(FUZZ:=.run)

$(B)/tests/fuzz_proxy $(B)/tests/fuzz_relay: $(call obj,tests/unit/relay/talk.c)
$(B)/tests/fuzz_%: $(B)/obj/tests/generated/fuzz/fuzz_%.o $(LIB)
	@mkdir -p $(@D)
	$(Q)$(call say,LD)
	$(Q)$(CC) $(OUR_LDFLAGS) -fsanitize=fuzzer $(LDFLAGS) -o $@ $^ $(PKG_LIBS) -ldl

%.run: %
	@mkdir -p $(B)/corpus/$(<F)
	$(Q)$< -max_total_time=$(FUZZ_SECONDS) -timeout=5 -rss_limit_mb=1024 -verbosity=0 -print_final_stats=1 \
	  -artifact_prefix=$(B)/$(<F)- $(B)/corpus/$(<F) $(wildcard tests/generated/fuzz/seeds/$(<F))

### RELEASES="bookworm trixie": where check-deb runs
RELEASES ?= bookworm trixie
### check-deb: the packages, the service, the tutorial and plugins, under a real systemd on each of RELEASES
check-deb:
	$(call prepare,packages)
	$(Q)$(foreach r,$(RELEASES),tests/packaging/packages/boot.sh $(r) && \
	  tests/packaging/packages/boot.sh $(r) /mnt/tests/packaging/packages/tutorial.sh && \
	  tests/packaging/packages/boot.sh $(r) /mnt/tests/packaging/packages/plugins.sh &&) true

### check-image: the container image, run by podman
check-image:
	$(call prepare,packages,image)
	$(Q)tests/packaging/packages/image.sh $(VERSION)

# Further variables.
### CXX=g++: C++ compiler, for lint-headers and the test of a C++ handler
### INBOXD_TEST_LANES=: how many tests run side by side; three for each processor
### INBOXD_TEST_PGBIN= INBOXD_TEST_RABBITBIN=: directories with the programs of other servers than Debian's
### INBOXD_TEST_CACHE=: where check-newest installs its servers; ~/.cache/inboxd-test, for root /var/cache/inboxd-test
### INBOXD_TEST_QUICK=: 1: large tests at a smaller size, as in check
### INBOXD_TEST_SLOW=: skip: without the tests of check-slow, as in check; only: just these; all: both kinds
### INBOXD_TEST_SHARE=: N: only one in N tests; INBOXD_TEST_TURN=0 says which
### INBOXD_TEST_REPEAT=: N: each test of tests/run.py runs N times, which finds flaky ones
### CK_TIMEOUT_MULTIPLIER=: stretches the deadlines of C tests, for slow machines; 2 in check
### INBOXD_TEST_DEADLINE=90: seconds that a Python test waits for a condition, and any test for the start of a server
### INBOXD_TEST_ONLY=: only the tests with this word in their names
### INBOXD_TEST_ENV=: DIR/env of `tests/servers.sh start DIR`: tests use these servers, and start none
### INBOXD_FAULT_SECONDS=180: of the random run of check-faults
### FRAMEWORKS_OPTIONS=: of check-frameworks, such as --only retry; --help lists them
### INBOXD_TEST_CHECKOUT=: another built checkout, whose programs check-neighbours and check-incidents test
### INBOXD_TEST_POOLER=: the PgBouncer behind which those targets run; tests/harness/pgbouncer.sh prints its path

include tests/lint/lint.mk
-include $(TEST_OBJECTS:.o=.d) $(FAULT_OBJECTS:.o=.d) $(TEST_HANDLERS:.so=.d)
.PHONY: check check-all check-unit check-integration check-newest check-publishers check-drivers check-install
.PHONY: check-examples check-released release-record release-show check-completion check-systemd check-monitoring
.PHONY: check-page
.PHONY: screenshot check-instructions check-kills check-memory check-program-kills check-differential check-model
.PHONY: check-database check-docs check-cluster check-applications check-contest check-slow check-histories check-suites
.PHONY: check-frameworks
.PHONY: check-newest-core check-sanitizers sanitized-programs check-schema schema
.PHONY: check-faults faults-programs check-programs check-runners check-packages check-deb check-image
.PHONY: demo bench bench-large bench-sized bench-search bench-retention bench-programs coverage fuzz
