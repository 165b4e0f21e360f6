#compdef inboxctl inboxd
# SPDX-License-Identifier: MIT
# Completion of inboxctl and inboxd for zsh.  The programs themselves say what they take.

local word found
local -a before offers

if [[ $service == inboxd ]]; then
	_arguments '-c:configuration:_files' $($words[1] --help | grep -o -e '--[a-z-]*')
	return
fi

# --name=value is passed as two words.
for word in "${(@Q)words[2,CURRENT-1]}"; do
	if [[ $word == --*=* ]]; then
		before+=("${word%%=*}" "${word#*=}")
	else
		before+=("${word/#\~\//$HOME/}")
	fi
done
compset -P 1 '--*=' && before+=("${IPREFIX%=}")

if found=$($words[1] complete -- "${before[@]}" "$PREFIX" 2>/dev/null); then
	for word in ${(f)found}; do
		offers+=("${${word%$'\t'}/$'\t'/:}")
	done
	_describe inboxctl offers
else
	_files
fi
