#!/bin/bash
# SPDX-License-Identifier: MIT
# Turns a page of docs/ on standard input into a man page on standard output, with lowdown.
# usage: manpage.sh NAME.SECTION VERSION
#
# The pages are written for the web.  In a man page
#   - the line below the title is the section NAME, and the other sections are in capitals;
#   - a heading that begins with code, or has four marks, is an entry of a list, with its text indented;
#   - a table of two columns is such a list, too, because long cells do not fit a terminal;
#   - the only other table has three columns: a short name, a number, and a text that may be broken;
#   - a link is its text, followed by the file name if it leads to a guide; pictures and comments are left out.
set -euo pipefail
name=${1%.*}
section=${1##*.}
version=$2

# Entries are marked as paragraphs that begin with "@heading", "@row" or "@wide", which lay_out replaces.
prepare() {
	awk '
	function unlink(text,   label, file) {
		while (match(text, /\[[^][]*\]\([^)]*\)/)) {
			label = substr(text, RSTART + 1, RLENGTH - 1)
			file = substr(label, index(label, "](") + 2)
			sub(/[#)].*/, "", file)
			sub(/\]\([^)]*\)$/, "", label)
			if (label !~ /`/)
				label = label ~ /\([1-9]\)$/ ? "**" label "**" : "*" label "*"
			if (file ~ /^[a-z-]+\.md$/)
				label = label " [" file "]"
			text = substr(text, 1, RSTART - 1) label substr(text, RSTART + RLENGTH)
		}
		return text
	}
	/^ *```/ { in_code = !in_code; print; next }
	in_code { print; next }
	/^!\[/ { next }
	{ sub(/ *<!--.*-->/, ""); $0 = unlink($0) }
	/^# / { print "# NAME"; next }
	/^## / { print "# " toupper(substr($0, 4)); next }
	/^### `/ || /^#### / { sub(/^#+ /, ""); print "@heading " (/`/ ? $0 : "**" $0 "**"); next }
	/^### / { print substr($0, 2); next }
	/^\|/ {
		is_wide = split($0, cells, / *\| */) > 4
		if (++rows == 1 && is_wide)
			printf "@wide **%s** @tab **%s**\n\n**%s**\n\n", cells[2], cells[3], cells[4]
		else if (rows > 2 && is_wide)
			printf "@wide %s @tab %s\n\n%s\n\n", cells[2], cells[3], cells[4]
		else if (rows > 2)
			printf "@row %s\n\n%s\n\n", cells[2], cells[3]
		next
	}
	{ rows = 0; print }'
}

lay_out() {
	awk -v title="${name^^}" -v section="$section" -v version="$version" '
	function end_entry() { if (in_entry) print ".RE"; in_entry = 0 }
	BEGIN {
		printf ".TH \"%s\" \"%s\" \"\" \"inboxd %s\"\n", title, section, version
		print ".nr HY 0\n.nh\n.ds AD l\n.ad l"
	}
	# A terminal has no font of constant width, and groff 1.23 warns of it.
	{ gsub(/\\f(C|\(C[RBI]|\[C[RBI]*\])/, "\\fB") }
	/^\.[LP]P$/ { paragraph = 1; next }
	/^@heading / { end_entry(); print ".PP\n" substr($0, 10) "\n.RS 4"; in_entry = skip = 1; next }
	/^@row / { print ".TP 4\n" substr($0, 6); skip = 1; next }
	/^@wide / {
		sub(/ @tab /, "\t")
		print (/^@wide \\f/ ? ".PP\n" : "") ".PD 0\n.ta 41nR\n.TP 43\n" substr($0, 7) "\n.PD"
		skip = 1
		next
	}
	/^\.S[HS]/ { end_entry(); paragraph = skip = 0 }
	paragraph && !skip { print ".PP" }
	{ paragraph = skip = 0 }
	/^\.EX/ { print ".RS 2" }
	{ print }
	/^\.EE/ { print ".RE" }
	END { end_entry() }'
}

prepare | "${LOWDOWN:-lowdown}" -Tman --out-no-smarty --parse-no-autolink --parse-no-intraemph --parse-no-metadata \
	--parse-no-super | lay_out
