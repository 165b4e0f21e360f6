#!/usr/bin/env bash
# SPDX-License-Identifier: MIT
# Unpacks PHP, Symfony and Doctrine of a Debian release into an empty directory, and writes the program DIR/php.
# It uses the machine's mirror, needs no root, and changes neither the machine's apt sources nor its package lists.
#
#   tests/clients/frameworks/symfony/install.sh DIR SUITE...
set -euo pipefail
top=$(cd "$1" && pwd)
shift
packages=(php-{cli,amqp,intl,mbstring,pgsql,xml} php-doctrine-{dbal,orm}
	php-symfony-{amqp-messenger,console,doctrine-bridge,doctrine-messenger,dotenv,framework-bundle,lock,messenger}
	php-symfony-{property-access,rate-limiter,serializer,yaml})

apt_get() {
	apt-get -qy -o Acquire::Retries=3 -o Acquire::Languages=none -o Dir::Etc::SourceList="$top/apt/sources.list" \
		-o Dir::Etc::SourceParts=/dev/null -o Dir::State="$top/apt" -o Dir::State::status="$top/apt/status" \
		-o Dir::Cache="$top/apt" -c "$top/apt/apt.conf" "$@"
}

# Prints the first address from which the machine takes a suite whose name matches a pattern.
mirror_of() {
	# shellcheck disable=SC2016
	apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' |
		awk -v pattern="$1" '$1 ~ pattern && !found++ { print $2 }'
}

mkdir -m 700 "$top/apt" # An address may contain a password.
mkdir -p "$top"/apt/{lists,archives}/partial
touch "$top/apt/status"
# The machine's hooks would work on the machine's caches.
printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >"$top/apt/apt.conf"
codename=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
for suite; do
	mirror=$(mirror_of "^($codename|stable)${suite#"${suite%-security}"}$")
	echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:?no mirror has $suite} $suite main"
done >"$top/apt/sources.list"
apt_get update --error-on=any
apt_get install --download-only --no-install-recommends "${packages[@]}"
for archive in "$top"/apt/archives/{lib,php,zlib}*.deb; do
	dpkg-deb --extract "$archive" "$top"
done
rm -r "$top/apt" "$top/usr/share/doc"
find "$top/usr/share/php" -name 'autoload*.php' -exec sed -i "s|'/usr/share/php/|'$top/usr/share/php/|g" {} +

{
	echo "include_path = $top/usr/share/php"
	echo "extension_dir =" "$top"/usr/lib/php/2*
	printf 'extension = %s\n' amqp ctype iconv intl mbstring pdo pdo_pgsql posix tokenizer xml dom simplexml
} >"$top/php.ini"
# The interpreter needs the C library of its own release.
loader=$(find "$top" -type f -name 'ld-linux*' -print -quit)
libraries=$(dirname "$loader")
cat >"$top/php" <<END
#!/bin/sh
exec "$loader" --library-path "$libraries:$top/usr/lib/${libraries##*/}" --argv0 "$top/php" \\
	"$(echo "$top"/usr/bin/php[0-9]*)" -n -c "$top/php.ini" "\$@"
END
chmod +x "$top/php"
