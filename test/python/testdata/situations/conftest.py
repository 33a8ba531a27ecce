"""What the suites of the situations in internal/testkits/runnertest have in common."""

import os
import subprocess
import time

import pytest

from posnet.testing import Network

if os.environ.get("ONE_CORE") and hasattr(os, "sched_setaffinity"):
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])


@pytest.fixture(scope="session")
def prepared_network():
    with Network(sample=os.environ["SAMPLE"], attach=bool(os.environ.get("ATTACH"))) as network:
        if os.environ.get("ROLE") != "second":
            network.client.mint("label:till", 500)
        if "MEETING" in os.environ:
            subprocess.run(["sh", "-c", os.environ["MEETING"]], check=True)

        yield network


@pytest.fixture
def pay_forever(prepared_network):
    def pay():
        while True:
            prepared_network.client.transfer("dev1", "label:till", 1)
            time.sleep(0.02)
            prepared_network.client.balance("label:till")

    return pay
