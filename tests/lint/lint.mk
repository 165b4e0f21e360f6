# SPDX-License-Identifier: MIT
# Defines the targets that run the linters.  The Makefile includes this file.

### CLANG_FORMAT CLANG_TIDY CPPCHECK SHELLCHECK NM: programs used
CLANG_FORMAT ?= clang-format-22
CLANG_TIDY ?= clang-tidy-22
CPPCHECK ?= cppcheck
SHELLCHECK ?= shellcheck
NM ?= nm

HEADERS := $(sort $(wildcard src/*/*.h src/*/*/*.h tests/*/*.h tests/*/*/*.h))
SOURCES := $(sort src/main.c $(LIB_SRC) $(ROLE_SRC) $(CTL_SRC) $(HANDLER_SRC) $(EXEC_SRC) $(HTTP_SRC) $(UNIT_SRC) \
  $(HARNESS_SRC) $(INTEGRATION_SRC) $(FAULTS_SRC) $(PUBLISHERS_SRC) $(INSTRUCTIONS_SRC) \
  $(wildcard src/preload/*.c tests/harness/handlers/*.c tests/generated/fuzz/*.c))
SCRIPTS := $(sort $(wildcard .ci/* tests/*.sh tests/*/*.sh tests/*/*/*.sh conf/*.sh conf/*/*.sh \
  conf/completion/*.bash conf/debian/inboxd.p*))
PLAIN_FLAGS = $(OUR_CPPFLAGS) $(TEST_CPPFLAGS) $(PLACES) $(CPPFLAGS) -std=gnu23 $(PKG_CFLAGS)

### lint: all linters
lint:
	$(call prepare,lint,all)
	$(Q)$(MAKE) --no-print-directory lint-new lint-licence lint-scripts lint-includes lint-calls lint-rules \
	  lint-kernel lint-headers lint-cppcheck lint-tidy

### lint-tools: the packages that lint needs
lint-tools:
	$(call prepare,lint)

# The shell asks pkg-config here, since the first line may have to install it.
lint-new lint-rules lint-kernel check-lint: export PYTHONDONTWRITEBYTECODE := 1
### lint-new: the linters of its language on each file that is new since d704742, committed or not
lint-new:
	$(call prepare,lint-new)
	$(Q)CLANG_FORMAT="$(CLANG_FORMAT)" CLANG_TIDY="$(CLANG_TIDY)" CPPCHECK="$(CPPCHECK)" SHELLCHECK="$(SHELLCHECK)" \
	  tests/lint/new.py $(OUR_CPPFLAGS) $(TEST_CPPFLAGS) $(PLACES) $(CPPFLAGS) $$($(PKG_CONFIG) --cflags $(PKGS))

## check-lint: the scripts that run the linters find each kind of error
check-lint:
	$(call prepare,lint-new)
	$(Q)cd tests/lint && CC="$(CC)" python3 -m unittest $(addprefix -k ,$(SUITES))

### lint-licence: every file says its licence
lint-licence:
	$(Q)tests/lint/licence.sh

### lint-includes: files include each other in no circle
lint-includes:
	$(Q)tests/lint/includes.sh

# Lists the objects of inboxd, of inboxctl and of the two handlers that have several files.
CALLS_GROUPS = $(call obj,src/main.c $(ROLE_SRC) $(LIB_SRC)) -- $(call obj,$(CTL_SRC) $(ROLE_SRC) $(LIB_SRC)) \
  -- $(EXEC_SRC:%.c=$(B)/pic/%.o) -- $(HTTP_SRC:%.c=$(B)/pic/%.o)
### lint-calls: files and folders call each other in no circle, and folders only downwards, in C and in SQL
lint-calls:
	$(call prepare,lint-new,all)
	$(Q)NM="$(NM)" tests/lint/calls.py --layers src/README.md $(B) $(CALLS_GROUPS)
	$(Q)tests/lint/sql_calls.py sql

### lint-rules: who may use libpq and rabbitmq-c, or assign an outcome; each file begins with its job
lint-rules:
	$(call prepare,lint-new)
	$(Q)tests/lint/rules.py

### lint-kernel: the kernel's list and page agree with the source, and each fault point is in the grid
lint-kernel:
	$(call prepare,lint-new)
	$(Q)tests/lint/kernel_rules.py

### lint-scripts: shellcheck over the scripts
lint-scripts:
	$(Q)$(SHELLCHECK) $(SCRIPTS)

# Each header compiles alone; the public ones also as C99 and as C++.
### lint-headers: every header compiles alone, the public ones also strictly
lint-headers: | $(B)/.libraries
	@for h in $(HEADERS); do \
	  echo "#include \"$$h\"" | $(CC) $(PLAIN_FLAGS) $(WARNINGS) -Wno-unused-function -Werror -I. -fsyntax-only -x c - || exit 1; done
	@for h in $(filter-out src/include/inboxd/plugin%,$(filter src/include/inboxd/%,$(HEADERS))); do \
	  echo "#include \"$$h\"" | $(CC) -std=c99 -Wall -Wextra -Wpedantic -Werror -I. -Isrc/include -fsyntax-only -x c - && \
	  echo "#include \"$$h\"" | $(CXX) -std=c++11 -Wall -Wextra -Wpedantic -Werror -I. -Isrc/include -fsyntax-only -x c++ - || exit 1; done
	@echo "#include <inboxd/plugin.h>" | $(CC) -std=c11 -Wall -Wextra -Wpedantic -Werror -Isrc/include -fsyntax-only -x c -
	@echo "#include <inboxd/plugin.hpp>" | $(CXX) -std=c++17 -Wall -Wextra -Wpedantic -Wshadow -Werror -Isrc/include -fsyntax-only -x c++ -
	@echo "$(words $(HEADERS)) headers compile alone"

# uninitvar is left to gcc and the analyzer of clang: cppcheck takes out-parameters and the loops of
# uthash for uses of what is not set.
### lint-cppcheck: cppcheck over src/
lint-cppcheck: | $(B)/.libraries
	$(Q)$(call say,LINT)
	@mkdir -p $(B)/lint/cppcheck
	$(Q)$(CPPCHECK) --quiet --error-exitcode=1 --std=c23 --enable=warning,performance,portability \
	  --inline-suppr '-DElfW(type)=Elf64_##type' --suppress=uninitvar --suppress=ctuuninitvar --suppress=normalCheckLevelMaxBranches \
	  --cppcheck-build-dir=$(B)/lint/cppcheck \
	  $(filter -I% -D%,$(OUR_CPPFLAGS) $(PLACES)) $(filter src/%,$(SOURCES))

# A file is looked at again when it, a header of its own or the list of checks has changed.
### lint-tidy: clang-tidy, file by file
lint-tidy: $(patsubst %.c,$(B)/lint/%.tidy,$(filter-out src/handlers/%,$(filter src/%,$(SOURCES))))
$(B)/lint/%.tidy: %.c $(B)/obj/%.o .clang-tidy
	@mkdir -p $(@D)
	$(Q)$(call say,TIDY)
	$(Q)$(CLANG_TIDY) --quiet $< -- $(PLAIN_FLAGS) 2>$@.log || { cat $@.log >&2; exit 1; }
	@touch $@

### COMPILE_COMMANDS=compile_commands.json: the file that this target writes
COMPILE_COMMANDS ?= compile_commands.json
### compile_commands.json: the compiler's command for each file, for clangd and other editors' tools
compile_commands.json: | $(B)/.libraries
	$(Q)tests/lint/compile_commands.py $(CC) $(PLAIN_FLAGS) $(WARNINGS) -- $(SOURCES) >$(COMPILE_COMMANDS)

### format: clang-format all sources in place
format:
	$(Q)$(CLANG_FORMAT) -i $(SOURCES) $(HEADERS)

.PHONY: lint lint-tools lint-new check-lint lint-licence lint-scripts lint-includes lint-calls lint-headers
.PHONY: lint-rules lint-kernel lint-cppcheck lint-tidy format compile_commands.json
