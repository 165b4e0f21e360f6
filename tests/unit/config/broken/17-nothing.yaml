# No consumer at all.
broker: {}
