"""Which history a tab keeps. TypeScript shares the vectors (``tests/vectors/apart.json``)."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ftweb.protocol import codec
from ftweb.simulation.actors.epoch_hold import EpochHold

VECTORS = json.loads(
    (Path(__file__).parents[2] / "vectors" / "apart.json").read_text(encoding="utf-8")
)
NAMES = {"livesOn": "lives_on"}


@pytest.mark.parametrize("transcript", VECTORS["transcripts"], ids=lambda each: each["name"])
def test_transcripts(transcript: dict[str, Any]) -> None:
    now = 0.0
    node = SimpleNamespace()
    constants = VECTORS["constants"]
    apart = EpochHold(
        lambda: round(now, 6),
        node,
        hold=constants["hold_seconds"],
        meet=constants["meet_seconds"],
    )
    for kind, *values in [["node", VECTORS["node"]], *transcript["steps"]]:
        match kind:
            case "node":
                vars(node).update({NAMES.get(name, name): is_ for name, is_ in values[0].items()})
            case "pass":
                now += values[0]
            case "goes on":
                apart.goes_on()
            case "over":
                apart.over()
            case "holds":
                assert apart.holds is values[0]
            case "gives up":
                told = apart.gives_up()
                assert (told and told.epoch) == values[0]
            case "way to":
                assert apart.way_to(values[0]) == values[1]
            case "foreign":
                frame = {**VECTORS["frames"][values[0]["type"]], **values[0]}
                assert apart.is_foreign(codec.decode(json.dumps(frame))) is values[1], frame
            case _:
                raise ValueError(kind)
