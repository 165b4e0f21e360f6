# SPDX-License-Identifier: MIT
# This part of the Makefile builds the Debian packages and the container image.

### DEB_REVISION=1: what follows the version in the names of the packages
DEB_REVISION ?= 1
## deb: Debian packages inboxd and inboxd-dev, in build/deb/
deb:
	$(Q)tests/deps.sh deb
	$(Q)conf/debian/build.sh $(VERSION)-$(DEB_REVISION)

### IMAGE_PACKAGES=: further packages of Debian in the image, such as python3-psycopg2
IMAGE_PACKAGES ?=
### image: container image, as build/image/inboxd.tar; needs root
image: deb
	$(Q)tests/deps.sh image
	$(Q)conf/image/build.sh $(VERSION) $(IMAGE_PACKAGES)

.PHONY: deb image

# Further variables.
### MIRROR= SECURITY_MIRROR=: of Debian, for image and check-packages; by default those of this host's apt
