# SPDX-License-Identifier: MIT
"""Consumers that run under inboxd.  Import this before anything slow: the import greets inboxd."""
from . import channel
from .message import Message, Reject, Retry
from .serving import serve

__all__ = ["Message", "Reject", "Retry", "serve"]

channel.greet()
