# SPDX-License-Identifier: MIT
# Installs the Python adapter in a directory of its own, which any interpreter can take as PYTHONPATH, and links it for
# the system's interpreter.  Only `adapter-packages` needs Python.
PYTHON_ADAPTER = src/adapters/python
PYTHON_ADAPTER_DIR = $(PREFIX)/share/inboxd/python
PYTHON_RELEASE = $(or $(shell /usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])' 2>/dev/null),3)
PYTHONDIR ?= $(PREFIX)/lib/python$(if $(filter /usr,$(PREFIX)),3,$(PYTHON_RELEASE))/dist-packages

.PHONY: install-adapter-python uninstall-adapter-python adapter-package-python
install-adapters: install-adapter-python
uninstall-adapters: uninstall-adapter-python
adapter-packages: adapter-package-python

install-adapter-python:
	$(Q)$(INSTALL) -d -m 0755 $(D)$(PYTHONDIR) $(addprefix $(D)$(PYTHON_ADAPTER_DIR),/ /inboxd /inboxd/celery)
	$(Q)$(INSTALL) -m 0644 $(addprefix $(PYTHON_ADAPTER)/inboxd/,*.py py.typed) $(D)$(PYTHON_ADAPTER_DIR)/inboxd/
	$(Q)$(INSTALL) -m 0644 $(PYTHON_ADAPTER)/inboxd/celery/*.py $(D)$(PYTHON_ADAPTER_DIR)/inboxd/celery/
	$(Q)ln -sfrT $(D)$(PYTHON_ADAPTER_DIR)/inboxd $(D)$(PYTHONDIR)/inboxd

uninstall-adapter-python:
	$(Q)test ! -L $(D)$(PYTHONDIR)/inboxd || rm $(D)$(PYTHONDIR)/inboxd
	$(Q)rm -rf $(D)$(PYTHON_ADAPTER_DIR)
	$(Q)rmdir $(D)$(PREFIX)/share/inboxd 2>/dev/null || true

adapter-package-python:
	$(Q)rm -rf $(B)/wheel && mkdir -p $(B)/wheel $(ADAPTER_PACKAGES)
	$(Q)cp -R LICENSE $(PYTHON_ADAPTER)/inboxd $(B)/wheel/
	$(Q)sed 's/^version = .*/version = "$(VERSION)"/' $(PYTHON_ADAPTER)/pyproject.toml >$(B)/wheel/pyproject.toml
	$(Q)/usr/bin/python3 -m pip -q wheel --no-index --no-build-isolation --no-cache-dir -w $(ADAPTER_PACKAGES) \
	  $(abspath $(B)/wheel)
	$(Q)rm -rf $(B)/wheel
