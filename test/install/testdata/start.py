"""Starts and closes a network. An argument selects the program."""

import sys

from posnet.testing import Network

options = {"program": sys.argv[1]} if len(sys.argv) > 1 else {}
Network(**options).close()
