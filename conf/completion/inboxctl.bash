# SPDX-License-Identifier: MIT
# shellcheck shell=bash
# Completion of inboxctl and inboxd for bash.  The programs themselves say what they take.

_inboxctl() {
	local word words=() offers
	# bash makes three words of --name=value.
	for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
		[ "$word" = = ] || words+=("${word/#\~\//$HOME/}")
	done
	COMPREPLY=()
	offers=$("$1" complete -- "${words[@]}" "$2" 2>/dev/null) || compopt -o default
	[ -z "$offers" ] || mapfile -t COMPREPLY < <(cut -f 1 <<<"$offers")
}

_inboxd() {
	case $3 in
	-c | --config | =) compopt -o default ;;
	*) mapfile -t COMPREPLY < <(compgen -W "$("$1" --help | grep -o -e '--[a-z-]*')" -- "$2") ;;
	esac
}

complete -F _inboxctl inboxctl
complete -F _inboxd inboxd
