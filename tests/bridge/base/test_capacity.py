"""A bridge takes as many clients as its machine has room for."""

from __future__ import annotations

import resource
import subprocess
import sys

import pytest

from ftweb.bridge.base.capacity import OTHER_FILES
from ftweb.limits import CONNECTIONS


@pytest.mark.parametrize("hard, places", [(512, CONNECTIONS), (OTHER_FILES + 1_500, 1_500)])
def test_the_open_file_limit_is_raised_and_sets_the_capacity(hard: int, places: int) -> None:
    if 0 <= resource.getrlimit(resource.RLIMIT_NOFILE)[1] < hard:
        pytest.skip(f"This account may not open {hard} files.")
    code = (
        "import resource\n"
        f"resource.setrlimit(resource.RLIMIT_NOFILE, (64, {hard}))\n"
        "from ftweb.bridge.base.capacity import raise_client_capacity\n"
        "print(raise_client_capacity(), resource.getrlimit(resource.RLIMIT_NOFILE)[0])\n"
    )
    said = subprocess.check_output([sys.executable, "-c", code], text=True)
    assert said.split() == [str(places), str(hard)]
