"""The result types have all fields of the API, so a new field in its schema fails these tests."""

import dataclasses
import itertools
import json
import pickle
from pathlib import Path

import pytest

import posnet
from posnet import Event, Key
from posnet._results import parse_block, parse_delegation, parse_event, parse_record

OPENAPI = Path(__file__).parents[3] / "node/rpc/schemas/openapi.json"
SCHEMAS = json.loads(OPENAPI.read_text("utf-8"))["components"]["schemas"]

# Blocks, histories and streams have no signers records.
ITEMS = [name for option in SCHEMAS["Item"]["oneOf"] if (name := option["$ref"].split("/")[-1]) != "SignersItem"]

# The fields that need no attribute, and why.
OMITTED = {
    "record.id": "repeats id",
    "record.t": "record.time is the same, with all digits",
    "record.prev_hash": "is the id of the previous record of the block",
    "items": "are records",
    "records": "is only in a page of a block",
    "offset": "is only in a page of a block",
    "more": "is only in a page of a block",
    "header": "needs the argument certified",
    "certificate": "needs the argument certified",
}


def example(schema, numbers, item):
    """Returns a value in which all fields are set, and differ."""
    if "$ref" in schema:
        name = schema["$ref"].split("/")[-1]
        return example(SCHEMAS[item if name == "Item" else name], numbers, item)
    if "properties" in schema:
        return {name: example(field, numbers, item) for name, field in schema["properties"].items()}
    if schema.get("type") == "array":
        return [example(schema["items"], numbers, item)]

    return {"boolean": True, "integer": next(numbers)}.get(schema.get("type"), f"{next(numbers):06}")


def variants(value):
    """Yields the path of each field, and a copy of the value in which only that field differs."""
    if isinstance(value, dict):
        for name, field in value.items():
            yield from (([name, *path], {**value, name: changed}) for path, changed in variants(field))
    elif isinstance(value, list):
        yield from ((path, [changed]) for path, changed in variants(value[0]))
    else:
        yield [], {bool: False, int: 0, str: "00"}[type(value)]


def attributes(result):
    return {field.name: getattr(result, field.name) for field in dataclasses.fields(result) if field.name != "raw"}


@pytest.mark.parametrize(
    ("schema", "parse", "item"),
    [
        ("ChainEvent", parse_event, ""),
        ("Delegation", parse_delegation, ""),
        ("Block", parse_block, "TransferItem"),
        *(("CommittedRecord", parse_record, item) for item in ITEMS),
    ],
)
def test_each_field_has_an_attribute(schema, parse, item):
    raw = example(SCHEMAS[schema], itertools.count(1), item)
    result = parse(raw)

    lost = [
        ".".join(path)
        for path, changed in variants(raw)
        if attributes(parse(changed)) == attributes(result) and not OMITTED.keys() & {path[0], ".".join(path)}
    ]
    assert lost == []
    assert attributes(pickle.loads(pickle.dumps(result))) == attributes(result)


def test_a_record_is_the_same_from_each_source(client, payer):
    for record in [client.delegate(payer, "alice", 1), client.mint(payer, 1)]:
        block = client.block(record.height)
        others = [
            client.record(record.id),
            next(other for other in client.history(payer) if other == record),
            next(other for other in block.records if other == record),
            next(client.follow_records(payer, start=record.height, timeout=60)),
            next(other for other in next(client.follow_blocks(start=record.height)).records if other == record),
        ]

        assert [attributes(other) for other in others] == [attributes(record)] * len(others)
        assert record.time == block.time and record.t


def test_an_event_shows_the_fields_of_its_kind():
    slash = {"height": 3, "index": 0, "kind": "slash", "reason": "doubleSign", "name": "dave", "amount": 900, "loss": 5}
    event = parse_event(slash)

    assert repr(event).endswith(
        "index=0, kind='slash', reason='doubleSign', validator='dave', account='', amount=900, loss=5)"
    )
    assert event == Event(3, 0, "slash", "doubleSign", "dave", "", 900, {})  # without the details


def test_equal_keys():
    assert len({Key.dev("dev1"), Key.dev("dev1"), Key(Key.dev("dev1").secret.upper())}) == 1
    assert Key.dev("dev1") not in (Key.dev("dev2"), "dev1", None)


@pytest.mark.parametrize("name", [name for name in posnet.__all__ if name.endswith("Error")])
def test_errors_can_be_pickled(name):
    details = ["id", {"height": 1}] if name == "UnknownOutcomeError" else []
    error = getattr(posnet, name)("Reason", "text", *details)
    copy = pickle.loads(pickle.dumps(error))

    assert (type(copy), str(copy), vars(copy)) == (type(error), str(error), vars(error))
