"""Compiles flags to closures with the results of a node. Has no I/O. docs/protocol.md is the specification."""
