"""Makes and finds the virtual environment in which a native host's app runs.

ftweb's own packages come after the environment's, so that a child can import ftweb there.
"""

from __future__ import annotations

import os
import shutil
import site
import sys
import sysconfig
import venv
from pathlib import Path
from typing import Final

from ftweb.app.api.loader import HERE, KEPT, SITE

PINS: Final = "requirements.lock"
"""The file that lists what is installed. It is written last."""

_LINK_TO_FTWEB: Final = "zz-ftweb.pth"
"""Python reads such files by the order of their names."""


class VirtualEnvironment:
    """The paths of an environment, which need not exist."""

    def __init__(self, path: Path) -> None:
        # sysconfig drops each ".." from the paths below.
        self.path = path.resolve() if ".." in path.parts else path.absolute()
        bases = dict.fromkeys(("base", "platbase"), str(self.path))
        paths = sysconfig.get_paths("venv", vars=bases)
        self.commands, self.packages = Path(paths["scripts"]), Path(paths["purelib"])
        self.python = self.commands / ("python.exe" if sys.platform == "win32" else "python")

    @classmethod
    def of_project(cls, app_dir: Path) -> VirtualEnvironment:
        """Return the one in which a project is checked and migrated."""
        return cls(app_dir / KEPT / HERE)

    def create(self) -> None:
        """Replace whatever is at the path with an environment that has no packages.

        Raises:
            OSError: it cannot be written.
        """
        shutil.rmtree(self.path, ignore_errors=True)
        try:
            venv.create(self.path, symlinks=sys.platform != "win32")
        except ValueError as error:  # its path cannot be part of PATH
            raise OSError(0, str(error)) from None
        (self.packages / _LINK_TO_FTWEB).write_text(self._format_link(), "ascii")

    def link_packages(self) -> None:
        """Let :func:`ftweb.app.api.loader.packages_of` find the packages of a project's."""
        if sys.platform == "win32":
            import _winapi  # a symbolic link would need a privilege

            _winapi.CreateJunction(str(self.packages), str(self.path / SITE))
        else:
            (self.path / SITE).symlink_to(self.packages.relative_to(self.path))

    def read_pins(self) -> str:
        """Return what is installed; empty if this is no environment, or an unfinished one."""
        paths = self.path / "pyvenv.cfg", self.path / PINS
        return paths[1].read_text("utf-8") if all(map(Path.is_file, paths)) else ""

    def is_usable(self) -> bool:
        """Return whether it is finished, and neither it nor ftweb has moved since."""
        link = self.packages / _LINK_TO_FTWEB
        is_whole = self.read_pins() and self.python.exists() and link.is_file()
        return bool(is_whole) and link.read_text("ascii") == self._format_link()

    def _format_link(self) -> str:
        own = [one for one in sys.path if one in (site.USER_SITE, *site.getsitepackages())]
        lines = [f"import site; site.addsitedir({one!a})\n" for one in own]
        return "".join([f"# For {os.fspath(self.path)!a}\n", *lines])
