"""The helper hides nothing that its commands know."""

from pathlib import Path

import pytest

from posnet import PosnetError, ResetError

# A program that hosts no commands, so that each is a process.
UNHOSTED = """#!/usr/bin/env bash
[ "$1" = up ] || exec posnet "$@"
exec posnet "$@" > >(while read -r line; do echo "${line/\\"commands\\"/\\"commands\\":[],\\"ignored\\"}"; done)
"""


@pytest.fixture(params=["hosted", "unhosted"])
def program(request, tmp_path):
    if request.param == "hosted":
        return "posnet"

    path = tmp_path / "posnet"
    path.write_text(UNHOSTED)
    path.chmod(0o700)
    return path


def test_warnings_reach_the_caller(start_network, program):
    network = start_network(sample="single", spec="builder: {when: manual}", program=program)
    network.client.transfer("dev0", "label:till", 5, wait=False)

    with pytest.warns(UserWarning, match="drops 1 pending record") as caught:
        network.set("builder: {when: pool.size >= 1}")
    assert Path(caught[0].filename).name == Path(__file__).name


def test_warnings_fail_no_test(pytester):
    pytester.makepyfile("""
        def test_halt(reverting_network):
            reverting_network.set("builder: {when: manual}")
            for validator in reverting_network.validators:
                reverting_network.stop(validator)
    """)
    result = pytester.runpytest_subprocess("-W", "error")

    result.assert_outcomes(passed=1)
    result.stdout.fnmatch_lines(["*the chain is halted*"])
    result.stdout.no_fnmatch_line("*that of the checkpoint*")


@pytest.mark.filterwarnings("ignore:.*bob is a new validator")
def test_the_nodes_follow_the_spec(start_network):
    network = start_network(sample="single")
    saved = network.checkpoint()

    for undo in [lambda: network.revert(saved), network.reset]:
        network.set({"validators": [{"name": "bob", "stake": 10_000}]})
        assert (network.validators, len(set(network.urls))) == (["alice", "bob"], 2)

        network.mine(20)  # bob enters the draw
        network.stop("alice")
        network.client.transfer("dev0", "dev1", 1)

        undo()
        assert (network.validators, len(network.urls)) == (["alice"], 1)
        network.client.transfer("dev0", "dev1", 1)


def test_an_attached_helper_mines_only_on_its_network(start_network, monkeypatch):
    project, other = start_network(sample="single"), start_network(sample="single")
    monkeypatch.delenv("POSNET_URL", raising=False)
    monkeypatch.setenv("POSNET_URLS", other.urls[0])

    monkeypatch.setenv("POSNET_DIR", str(project._program._directory / ".posnet"))
    with pytest.raises(PosnetError, match="POSNET_DIR"):
        start_network(attach=True).mine()

    monkeypatch.setenv("POSNET_DIR", str(other._program._directory / ".posnet"))
    attached = start_network(attach=True)
    assert attached.mine() == 1

    other.reset()
    with pytest.raises(ResetError):
        attached.mine()
    assert project.client.height() == other.client.height() == 0
