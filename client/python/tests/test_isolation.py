"""Nothing that began before a revert or a reset changes the chain afterwards."""

from __future__ import annotations

import os
import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest

from posnet import Client, PosnetError, ResetError
from posnet.testing import Checkpoint, Network


class Amount:
    """Reports that a call has begun, when that reads its argument."""

    def __init__(self, value: int) -> None:
        self.value = value
        self.was_read = threading.Event()

    def __index__(self) -> int:
        self.was_read.set()
        return self.value


def test_random_calls_end_with_a_revert(start_network: Callable[..., Network]) -> None:
    seed = int(os.environ.get("POSNET_TEST_SEED", "1"))
    print(f"to replay, set POSNET_TEST_SEED={seed}")
    choices = random.Random(seed)

    network = start_network(sample="staking", spec={"builder": {"when": "manual"}})
    client = network.client
    saved = network.checkpoint()
    calls: list[Callable[[Amount], object]] = [
        lambda amount: client.transfer("dev0", "label:shop", amount, wait=False),
        lambda amount: client.mint("label:shop", amount, wait=False),
        lambda amount: client.delegate("dev1", "alice", amount, wait=False),
        network.mine,
    ]

    for turn in range(4):
        is_offline = turn % 2 == 1
        for validator in network.validators if is_offline else []:
            network.stop(validator)

        with ThreadPoolExecutor(30) as threads:
            running = []
            for call in choices.choices(calls[:-1] if is_offline else calls, k=30):
                amount = Amount(choices.randint(100, 200))
                running.append(threads.submit(call, amount))
                amount.was_read.wait()
            network.revert(saved)

        assert network.mine(1) == saved.height + 1
        assert not client.block(saved.height + 1).records
        for error in (future.exception() for future in running):
            assert error is None or (isinstance(error, PosnetError) and error.reason == "Reverted")


@pytest.mark.parametrize("reason", ["Reverted", "Reset"])
def test_chain_is_replaced_during_on_pending(start_network: Callable[..., Network], reason: str) -> None:
    network = start_network()
    saved = network.checkpoint()
    replace = network.reset if reason == "Reset" else lambda: network.revert(saved)

    for connect in [lambda: network.client, lambda: Client(network.urls)]:
        with pytest.raises(ResetError) as raised:
            connect().mint("label:shop", 5, on_pending=lambda _: replace())

        assert raised.value.reason == reason
        network.mine(1)
        assert network.client.balance("label:shop") == 0


def test_random_commands_end_with_a_revert_or_a_reset(start_network, rng, monkeypatch):
    network = start_network(spec="builder: {when: manual}")
    saved = network.checkpoint()
    commands = [
        lambda: network.mine(200),
        lambda: network.fault("delay 1ms"),
        lambda: network.set('builder: {when: "true"}'),
        lambda: network.stop("dave"),
        lambda: network.start("dave"),
    ]

    begun = threading.Semaphore(0)
    run = network._program.run

    def run_late(*args, **options):
        if threading.current_thread() is not threading.main_thread():
            begun.release()
            time.sleep(0.1)  # the request is on its way
        return run(*args, **options)

    monkeypatch.setattr(network._program, "run", run_late)

    for replace in [lambda: network.revert(saved)] * 2 + [network.reset]:
        with ThreadPoolExecutor(10) as threads:
            for command in rng.sample(commands * 2, 10):
                threads.submit(command)
                begun.acquire()
            replace()

        network.mine()
        for status in (Client(url).status() for url in network.urls):
            assert (status["height"], status.get("faults")) == (1, None)


def test_failed_revert_ends_nothing(start_network):
    network = start_network()

    def revert(_):
        with pytest.raises(PosnetError, match="missing"):
            network.revert(Checkpoint("missing", 0))

    network.client.mint("label:shop", 5, on_pending=revert)
    assert network.client.balance("label:shop") == 5
