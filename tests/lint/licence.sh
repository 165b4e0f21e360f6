#!/bin/sh
# SPDX-License-Identifier: MIT
# Every file of ours says its licence in its first three lines; texts for people do not, nor does data in
# which every line matters, nor do copies of released files, nor the project that `inboxctl init` gives away.
set -eu
cd "$(dirname "$0")/../.."

missing=$(
	find Makefile .ci .github src conf sql systemd tests -type d \
		\( -name node_modules -o -name __pycache__ -o -path tests/released/recordings -o -path src/bindings/project \) \
		 -prune -o \
		-type f ! -name '*.md' ! -name '*.json' ! -name '*.png' \
		! -path 'tests/unit/config/broken/*' ! -path '*/seeds/*' -print |
		while IFS= read -r file; do
			head -n 3 "$file" | grep -q 'SPDX-License-Identifier: MIT' || echo "$file"
		done
)
if [ -n "$missing" ]; then
	echo "no 'SPDX-License-Identifier: MIT' in the first three lines of:" >&2
	echo "$missing" >&2
	exit 1
fi
echo "every file says its licence"
