"""The frames and their documentation."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from ftweb.protocol import frames

ROOT = Path(__file__).parents[2]


def test_protocol_page_is_up_to_date() -> None:
    script = ROOT / "scripts" / "generate_protocol_docs.py"
    check = subprocess.run([sys.executable, str(script), "--check"], check=False)
    assert check.returncode == 0, "run scripts/generate_protocol_docs.py"


def test_every_frame_is_in_the_module_table() -> None:
    first_cells = re.findall(r"^(\w+(?: / \w+)*) +(?:\w+ → \w+|both ways) ", frames.__doc__, re.M)
    listed = [tag for cell in first_cells for tag in cell.split(" / ") if tag != "frame"]
    tags = [frame.__struct_config__.tag for frame in frames.Frame.__value__.__args__]
    assert sorted(listed) == sorted(tags)
