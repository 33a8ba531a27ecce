import json
import re
from pathlib import Path

import pytest

from posnet import Key
from posnet._records import encode, encode_account, encode_time, record_id, sign

ROOT = Path(__file__).parents[3]
FILES = [
    json.loads(path.read_text("utf-8"), parse_float=str)
    for path in (ROOT / "node/types/testdata").glob("vectors*.json")
]

# Only validators, guests and the authority create these.
OTHER_TYPES = {"stake", "entry", "leave", "unjail", "evidence", "signers"}


def vectors(section):
    found = [{"network": file.get("network"), **vector} for file in FILES for vector in file.get(section, [])]
    assert found
    return found


def test_keys_accounts_and_times():
    for vector in vectors("keys"):
        assert Key(vector["seed"]).account == vector["public"]
    for vector in vectors("accounts"):
        assert encode_account(vector["text"]).hex() == vector["encoding"]
    for vector in vectors("times"):
        assert encode_time(str(vector["json"])).hex() == vector["encoding"]


def test_records():
    keys = {vector["public"]: Key(vector["seed"]) for vector in vectors("keys")}
    numbers = set()

    for vector in vectors("records"):
        record = vector["record"]
        if record.get("type") in OTHER_TYPES:
            with pytest.raises(ValueError, match="cannot encode"):
                encode(record)
            continue

        assert encode(record).hex() == vector["encoding"]
        assert record_id(record) == vector["id"]
        if "signer" in vector:
            assert sign({**record, "signature": ""}, keys[vector["signer"]], vector["network"]) == record
        numbers.add(encode(record)[0])

    assert numbers == {1, 2, 6, 8, 9}


@pytest.mark.parametrize("name", ["transfer", "mint", "data"])
def test_records_of_the_specification(name):
    page = (ROOT / "docs/protocol.md").read_text("utf-8")
    block = re.search(f"<!-- vector: {name} -->\n+```text\n(.*?)```", page, re.DOTALL)[1]
    vector = dict(re.split("  +", line) for line in re.sub("\n +", "", block).splitlines())

    assert record_id(json.loads(vector["JSON"], parse_float=str)) == vector["id"]
