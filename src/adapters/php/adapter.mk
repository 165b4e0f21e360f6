# SPDX-License-Identifier: MIT
# Installs and packs the PHP adapter.  None of these rules needs php.
PHP_ADAPTER = src/adapters/php
PHP_ADAPTER_DIR = $(PREFIX)/share/php/Inboxd
PHP_ADAPTER_FILES = $(patsubst $(PHP_ADAPTER)/%,%,$(wildcard $(PHP_ADAPTER)/*.php $(PHP_ADAPTER)/Symfony/*.php))
PHP_PACKAGE = inboxd-php-$(VERSION)

.PHONY: install-adapter-php uninstall-adapter-php adapter-package-php
install-adapters: install-adapter-php
uninstall-adapters: uninstall-adapter-php
adapter-packages: adapter-package-php

install-adapter-php:
	$(Q)$(INSTALL) -d -m 0755 $(D)$(PHP_ADAPTER_DIR) $(D)$(PHP_ADAPTER_DIR)/Symfony
	$(Q)$(INSTALL) -m 0644 $(PHP_ADAPTER)/*.php $(D)$(PHP_ADAPTER_DIR)/
	$(Q)$(INSTALL) -m 0644 $(PHP_ADAPTER)/Symfony/*.php $(D)$(PHP_ADAPTER_DIR)/Symfony/

uninstall-adapter-php:
	$(Q)rm -f $(addprefix $(D)$(PHP_ADAPTER_DIR)/,$(PHP_ADAPTER_FILES))
	$(Q)rmdir $(D)$(PHP_ADAPTER_DIR)/Symfony $(D)$(PHP_ADAPTER_DIR) 2>/dev/null || true

# An artifact repository reads the version from composer.json.
adapter-package-php:
	$(Q)rm -rf $(B)/$(PHP_PACKAGE) && mkdir -p $(B)/$(PHP_PACKAGE) $(ADAPTER_PACKAGES)
	$(Q)cp -R LICENSE $(PHP_ADAPTER)/*.php $(PHP_ADAPTER)/Symfony $(B)/$(PHP_PACKAGE)/
	$(Q)sed 's/^    "type":/    "version": "$(VERSION)",\n&/' $(PHP_ADAPTER)/composer.json \
	  > $(B)/$(PHP_PACKAGE)/composer.json
	$(Q)tar -C $(B) --format=ustar --sort=name --owner=0 --group=0 --numeric-owner \
	  -czf $(ADAPTER_PACKAGES)/$(PHP_PACKAGE).tar.gz $(PHP_PACKAGE)
	$(Q)rm -rf $(B)/$(PHP_PACKAGE)
