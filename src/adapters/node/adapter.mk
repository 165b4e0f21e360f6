# SPDX-License-Identifier: MIT
# Installs and packs the npm package.  It has no build step, so only `adapter-packages` needs npm.
NODEDIR ?= $(PREFIX)/share/nodejs
NODE_ADAPTER := src/adapters/node

.PHONY: install-node-adapter uninstall-node-adapter node-adapter-package
install-adapters: install-node-adapter
uninstall-adapters: uninstall-node-adapter
adapter-packages: node-adapter-package

install-node-adapter:
	$(Q)$(INSTALL) -d -m 0755 $(addprefix $(D)$(NODEDIR)/inboxd,/ /bin /lib)
	$(Q)$(INSTALL) -m 0644 $(addprefix $(NODE_ADAPTER)/,package.json *.js *.d.ts) $(D)$(NODEDIR)/inboxd/
	$(Q)$(INSTALL) -m 0644 $(NODE_ADAPTER)/lib/*.js $(D)$(NODEDIR)/inboxd/lib/
	$(Q)$(INSTALL) -m 0755 $(NODE_ADAPTER)/bin/*.js $(D)$(NODEDIR)/inboxd/bin/

uninstall-node-adapter:
	$(Q)rm -rf $(D)$(NODEDIR)/inboxd

node-adapter-package:
	$(Q)mkdir -p $(ADAPTER_PACKAGES)
	$(Q)cd $(NODE_ADAPTER) && npm pack --offline --loglevel=error --pack-destination $(abspath $(ADAPTER_PACKAGES))
