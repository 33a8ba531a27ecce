"""pytest runs tests concurrently only in the processes of pytest-xdist, each of which starts a network."""

from checks import test_check  # noqa: F401
