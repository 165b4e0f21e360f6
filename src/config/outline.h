/* SPDX-License-Identifier: MIT */
/* Hides the values in the text of a file that errors must not show.  Pure. */
#ifndef INBOXD_CONFIG_OUTLINE_H
#define INBOXD_CONFIG_OUTLINE_H

/* Overwrites with MASK_BYTE what privacy_hide hides of each value.  The text need not be YAML: the
 * place of a value follows from indentation and brackets alone. */
void outline_hide(char *text);

#endif
