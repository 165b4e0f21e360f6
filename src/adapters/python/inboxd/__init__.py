# SPDX-License-Identifier: MIT
"""Runs consumers under inboxd.  Import the package before anything slow: the import sends the handshake."""
from . import channel
from .message import Message, Reject, Retry, Wait
from .serving import serve
from .timeouts import Timeouts

__all__ = ["Message", "Reject", "Retry", "Timeouts", "Wait", "serve"]

channel.greet()
